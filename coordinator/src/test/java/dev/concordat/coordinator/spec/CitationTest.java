package dev.concordat.coordinator.spec;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Checks that every citation in code and documentation resolves within this repository. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class CitationTest {

    private static final Path ROOT =
            Path.of(System.getProperty("basedir", "."), "..").normalize();
    private static final Path DOCS = ROOT.resolve("docs");

    /** Names of rules, properties, invariants and rows of the fault matrix. */
    private static final Pattern CODE = Pattern.compile("\\b([ABCDFHIKLMNPRST])([0-9]{1,2})\\b");

    /** Not a row of the fault matrix, but a database that applications use in their tests. */
    private static final String DATABASE = "H2";

    private static final Pattern RANGE = Pattern.compile("\\b([A-Z])([0-9]{1,2}) to ([A-Z])([0-9]{1,2})\\b");

    /** Matches comments, and rule names at the start of a violation message. */
    private static final Pattern COMMENT = Pattern.compile("/\\*.*?\\*/|//[^\\n]*|\"[A-Z][0-9]{1,2}: ", Pattern.DOTALL);

    private static final Pattern PAGE = Pattern.compile("\\b([a-z]+\\.md)(?: ([0-9])|: ([A-Z][\\w ]+?)[.)])");

    private static final Pattern TEXT =
            Pattern.compile(".*\\.(java|md|proto|sql|yaml|yml|tla|sh|py)|.*fault-matrix\\.txt");
    private static final Set<String> NO_TEXTS = Set.of("target", ".git", "raw", "node_modules");

    private static final Pattern TEST = Pattern.compile("`([A-Z]\\w*[a-z](?:IT|Test))(?:\\.(\\w+))?`");

    /** Matches a type name of several words at the start of a code span, or a test in a Maven command. */
    private static final Pattern TYPE = Pattern.compile("(?:`@?|-D(?:it\\.)?test=)([A-Z][a-z0-9]+[A-Z]\\w*)\\b(?!\\*)");

    private static final Pattern IDENTIFIER = Pattern.compile("\\b[A-Z]\\w+");

    /** Types of other projects that the pages name and the code does not use. */
    private static final Set<String> EXTERNAL_TYPES = Set.of(
            "BatchingRabbitTemplate",
            "CacheRemoveAll",
            "ConfirmCallback",
            "ControllerAdvice",
            "DataSourceProxy",
            "DataSourceProxyXA",
            "EventSource",
            "GlobalLock",
            "MultiTenantConnectionProvider",
            "JtaTransactionManager",
            "LocalTCC",
            "NullNode",
            "RedisTemplate",
            "ProducerInterceptor",
            "RabbitAmqpTemplate",
            "RollbackException",
            "RootContext",
            "SchedulerLock",
            "SneakyThrows",
            "TransactionalApplicationListener",
            "TwoPhaseBusinessAction",
            "UndeclaredThrowableException",
            "UserTransaction",
            "UnsupportedClassVersionError");

    /** Matches a document with a name in capitals, such as README.md. */
    private static final Pattern DOCUMENT = Pattern.compile("\\b[A-Z]+\\.md\\b");

    /** Shared by the tests, because extracting the comments takes most of their time. */
    private final Map<Path, String> prose = new HashMap<>();

    @Test
    void everyNameThatIsCitedIsDefined() throws IOException {
        Set<String> defined = defined();
        assertThat(defined).contains("R1", "R9", "S23", "L11", "I15", "C12", "P11", "A3");
        List<String> unknown = new ArrayList<>();
        for (Path file : texts()) {
            for (String cited : expanded(citing(file))) {
                if (!defined.contains(cited) && !cited.equals(DATABASE)) {
                    unknown.add(ROOT.relativize(file) + ": " + cited);
                }
            }
        }
        assertThat(unknown).isEmpty();
    }

    @Test
    void noCitationLeadsOutOfTheRepository() throws IOException {
        List<String> leading = new ArrayList<>();
        for (Path file : texts()) {
            DOCUMENT.matcher(citing(file))
                    .results()
                    .filter(found -> !Files.exists(ROOT.resolve(found.group())))
                    .forEach(found -> leading.add(ROOT.relativize(file) + ": " + found.group()));
        }
        assertThat(leading).isEmpty();
    }

    @Test
    void everySectionThatCodeCitesExists() throws IOException {
        List<String> missing = new ArrayList<>();
        List<Path> files = texts();
        for (Path file : files) {
            if (file.toString().endsWith(".java") && !file.endsWith("CitationTest.java")) {
                for (MatchResult cited :
                        PAGE.matcher(unwrapped(citing(file))).results().toList()) {
                    if (!exists(files, cited)) {
                        missing.add(ROOT.relativize(file) + ": " + cited.group());
                    }
                }
            }
        }
        assertThat(missing).isEmpty();
    }

    @Test
    void everyTestThatAPageNamesExists() throws IOException {
        List<String> missing = new ArrayList<>();
        List<Path> files = texts();
        for (Path page : files) {
            if (page.toString().matches(".*(\\.md|\\.txt|package-info\\.java)")) {
                String text = Files.readString(page).replaceAll("\\{@code ([^}]+)}", "`$1`");
                for (MatchResult named : TEST.matcher(text).results().toList()) {
                    if (!isATest(files, named.group(1), named.group(2))) {
                        missing.add(ROOT.relativize(page) + ": " + named.group());
                    }
                }
            }
        }
        assertThat(missing).isEmpty();
    }

    @Test
    void everyClassThatAPageNamesExists() throws IOException {
        List<Path> files = texts();
        Set<String> known = new TreeSet<>(EXTERNAL_TYPES);
        for (Path file : files) {
            if (file.toString().matches(".*\\.(java|tla|proto)")) {
                Files.readAllLines(file).stream()
                        .map(String::strip)
                        .filter(line -> !line.startsWith("*") && !line.startsWith("/*") && !line.startsWith("//"))
                        .flatMap(line -> IDENTIFIER.matcher(line).results())
                        .forEach(name -> known.add(name.group()));
            }
        }
        List<String> missing = new ArrayList<>();
        for (Path page : files) {
            if (page.toString().endsWith(".md")) {
                String text = Files.readString(page);
                TYPE.matcher(text)
                        .results()
                        .map(named -> named.group(1))
                        .filter(name -> !known.contains(name) && !text.contains("class " + name + " "))
                        .forEach(name -> missing.add(ROOT.relativize(page) + ": " + name));
            }
        }
        assertThat(missing)
                .as("names that no code uses; correct the page, or add a library's type to EXTERNAL_TYPES")
                .isEmpty();
    }

    private static boolean isATest(List<Path> files, String type, @Nullable String member) throws IOException {
        for (Path file : files) {
            if (file.endsWith(type + ".java")) {
                return member == null
                        || Pattern.compile("\\b(void|class) " + member + "\\b")
                                .matcher(Files.readString(file))
                                .find();
            }
        }
        return false;
    }

    private static boolean exists(List<Path> files, MatchResult cited) throws IOException {
        Optional<Path> page = files.stream()
                .filter(file -> file.startsWith(DOCS) && file.endsWith(cited.group(1)))
                .findFirst();
        if (page.isEmpty()) {
            return false;
        }
        String text = Files.readString(page.get());
        if (cited.group(2) != null) {
            return text.contains("\n## " + cited.group(2) + ". ");
        }
        return text.contains("## " + cited.group(3)) || text.contains("**" + cited.group(3) + "**");
    }

    /** Returns the names in the first table column of the pages that define them. */
    private static Set<String> defined() throws IOException {
        Set<String> names = new TreeSet<>();
        for (String page : List.of("internals/protocol.md", "../verification/fault-matrix.txt")) {
            Matcher first =
                    Pattern.compile("(?m)^\\| ([A-Z][0-9][^|]*) \\|").matcher(Files.readString(DOCS.resolve(page)));
            while (first.find()) {
                names.addAll(expanded(first.group(1)));
            }
        }
        return names;
    }

    private static Set<String> expanded(String text) {
        Set<String> names = new TreeSet<>();
        CODE.matcher(text).results().forEach(code -> names.add(code.group()));
        RANGE.matcher(text)
                .results()
                .filter(range -> range.group(1).equals(range.group(3)))
                .forEach(range -> IntStream.rangeClosed(
                                Integer.parseInt(range.group(2)), Integer.parseInt(range.group(4)))
                        .forEach(number -> names.add(range.group(1) + number)));
        return names;
    }

    private String citing(Path file) throws IOException {
        String text = prose.get(file);
        if (text == null) {
            text = readProse(file);
            prose.put(file, text);
        }
        return text;
    }

    /** Returns the text to scan. For Java that is only the prose, because tests use names such as N1 for peers. */
    private static String readProse(Path file) throws IOException {
        String text = Files.readString(file);
        if (!file.toString().endsWith(".java")) {
            return text;
        }
        StringBuilder comments = new StringBuilder();
        COMMENT.matcher(text)
                .results()
                .forEach(found -> comments.append(found.group()).append('\n'));
        return comments.toString();
    }

    private static String unwrapped(String text) {
        return text.replaceAll("\\n\\s*\\* ", " ");
    }

    /** Skips build output, which other modules change concurrently. */
    private static List<Path> texts() throws IOException {
        List<Path> texts = new ArrayList<>();
        Files.walkFileTree(ROOT, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes) {
                return NO_TEXTS.contains(String.valueOf(directory.getFileName()))
                        ? FileVisitResult.SKIP_SUBTREE
                        : FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                if (TEXT.matcher(file.toString()).matches()) {
                    texts.add(file);
                }
                return FileVisitResult.CONTINUE;
            }
        });
        return texts;
    }
}
