package dev.concordat.verification.lra;

import static org.junit.Assert.assertEquals;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import javax.xml.xpath.XPathExpressionException;
import javax.xml.xpath.XPathFactory;
import org.junit.Test;
import org.xml.sax.InputSource;

/** Fails if tests of the TCK, which runs earlier in the same build, were skipped or not found. */
public class TckCompletenessTest {

    @Test
    public void allTestsOfTheTckHavePassed() throws IOException, XPathExpressionException {
        FileTime buildStart = FileTime.from(Instant.parse(System.getProperty("build.start")));
        int passed = 0;
        try (DirectoryStream<Path> reports =
                Files.newDirectoryStream(Path.of("target/surefire-reports"), "TEST-org.eclipse.*.xml")) {
            for (Path report : reports) {
                if (Files.getLastModifiedTime(report).compareTo(buildStart) >= 0) {
                    passed += Integer.parseInt(XPathFactory.newDefaultInstance()
                            .newXPath()
                            .evaluate(
                                    "count(//testcase[not(skipped | failure | error)])",
                                    new InputSource(report.toUri().toString())));
                }
            }
        }
        assertEquals("passed tests of the TCK", 133, passed);
    }
}
