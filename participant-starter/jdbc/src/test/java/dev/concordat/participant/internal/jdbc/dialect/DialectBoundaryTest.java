package dev.concordat.participant.internal.jdbc.dialect;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that a new database needs only a package of its own. */
class DialectBoundaryTest {

    private static final Pattern DIALECT_PACKAGE = Pattern.compile("jdbc.(postgresql|mysql)\\b");
    private static final Pattern PRODUCT_SWITCH =
            Pattern.compile("\"(PostgreSQL|MySQL|MariaDB)\"|\\b(POSTGRESQL|MYSQL|MARIADB)\\b");
    private static final Pattern PRODUCT_SQL = Pattern.compile(
            "\\bpg_|set_config|current_setting|on conflict|[?')]::\\w|\\bnow\\(\\)|clock_timestamp|extract\\(epoch|interval ['(?]"
                    + "|information_schema|utc_timestamp|timestampdiff|on duplicate key|insert ignore|force index|get_lock|@@");
    private static final Pattern LITERAL = Pattern.compile("(?s:\"\"\".*?\"\"\")|\"(?:[^\"\\\\\\n]++|\\\\.)*+\"");

    @ParameterizedTest
    @ValueSource(strings = {"core", "jdbc", "features", "http", "rpc", "libraries", "outbox", "autoconfigure"})
    void onlyDialectsContainTheSqlOfAProductOrSwitchOnIt(String module) throws IOException {
        List<String> found = new ArrayList<>();
        try (Stream<Path> files = Files.walk(Path.of("..", module, "src/main/java"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                if (!DIALECT_PACKAGE.matcher(file.toString()).find()) {
                    productCode(Files.readString(file)).forEach(code -> found.add(file.getFileName() + ": " + code));
                }
            }
        }

        assertThat(found).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "sql + \" on conflict do nothing\"",
                "\"\"\"\nselect utc_timestamp(6)\"\"\"",
                "case \"MariaDB\" ->",
                "import dev.concordat.participant.internal.jdbc.mysql.MySqlDialect;"
            })
    void recognizesTheCodeOfAProduct(String source) {
        assertThat(productCode(source)).hasSize(1);
    }

    private static Stream<String> productCode(String source) {
        return Stream.concat(
                matches(LITERAL, source).filter(PRODUCT_SQL.asPredicate()),
                Stream.of(DIALECT_PACKAGE, PRODUCT_SWITCH).flatMap(pattern -> matches(pattern, source)));
    }

    private static Stream<String> matches(Pattern pattern, String text) {
        return pattern.matcher(text).results().map(match -> match.group());
    }
}
