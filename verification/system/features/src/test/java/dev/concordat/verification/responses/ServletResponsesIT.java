package dev.concordat.verification.responses;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.protocol.BranchesHeader;
import dev.concordat.verification.responses.app.HandlerStep;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs generated handlers outside and inside a global transaction, on Tomcat, Jetty and Undertow. The handler and its caller must
 * observe the same in both, except for the documented {@link Differences}, and the call must be kept exactly if its caller
 * receives a success.
 */
@Tag("campaign")
@Tag("randomized")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ServletResponsesIT {

    private static final Logger LOG = LoggerFactory.getLogger(ServletResponsesIT.class);
    private static final int REPORTED_FAILURES = 5;

    private final Servers servers = new Servers();

    ServletResponsesIT() throws IOException {}

    @BeforeAll
    void start() throws IOException {
        servers.start();
    }

    @AfterAll
    void stop() {
        servers.close();
    }

    @ParameterizedTest
    @EnumSource
    void generatedHandlersRespondAsOutsideATransaction(Container container) {
        List<Long> seeds = seeds();
        Map<Program, String> failures = new LinkedHashMap<>();
        int identical = 0;
        for (int i = 0; i < seeds.size() && failures.size() < REPORTED_FAILURES; i++) {
            long seed = seeds.get(i);
            Server server = servers.of(container);
            Comparison comparison = compare(ProgramGenerator.generate(seed), server);
            if (fails(comparison)) {
                Program shortest = comparison.program().shrink(each -> fails(compare(each, server)));
                failures.computeIfAbsent(shortest, program -> report(compare(program, server)) + replay(seed));
            }
            identical += hasSameResponse(comparison) ? 1 : 0;
        }
        LOG.info("Compared responses, container={}, programs={}, identical={}", container, seeds.size(), identical);

        assertThat(failures)
                .withFailMessage(() -> String.join("\n", failures.values()))
                .isEmpty();
        // The documented differences must not excuse most programs.
        assertThat(identical).isGreaterThanOrEqualTo(seeds.size() / 2);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "RETURN_RESOURCE(20000000)",
                "RETURN_STREAM(2000000)",
                "CONTENT_TYPE(text/plain), TEXT(1)",
                "CONTENT_TYPE(application/json), TEXT(1)",
                "CONTENT_TYPE(text/plain), TEXT(1), CHARSET(UTF-8)",
                "CONTENT_TYPE(application/pdf), ATTACHMENT(a.pdf), BYTES(100), CLOSE(stream), RETURN_OBJECT()",
                "CONTENT_TYPE(application/pdf), ATTACHMENT(a.pdf), BYTES(100), FLUSH(stream), RETURN_OBJECT()",
                "CONTENT_TYPE(application/pdf), ATTACHMENT(a.pdf), BYTES(2000000), RETURN_OBJECT()",
                "CONTENT_TYPE(application/pdf), LENGTH(100), BYTES(100), RETURN_STRING()",
                "CONTENT_TYPE(text/csv), TEXT(1), CLOSE(writer), RETURN_OBJECT()",
                "BYTES(100), CLOSE(stream), STATUS(201), SET_HEADER(late)",
                "SEND_ERROR(403), BYTES(100)",
                "SEND_ERROR(403), RETURN_OBJECT()",
                "BYTES(100), FORWARD(/object)",
                "STATUS(204), BYTES(100000)",
                "CONTENT_TYPE(text/plain), INCLUDE(), BYTES(100)"
            })
    void commonHandlersSendTheSameResponse(String steps) {
        for (Container container : Container.values()) {
            Comparison comparison = compare(new Program("GET", HandlerStep.parse(steps)), servers.of(container));
            assertThat(hasSameResponse(comparison) && !fails(comparison))
                    .withFailMessage(() -> report(comparison) + "\n" + comparison.mismatches())
                    .isTrue();
            assertThat(comparison.inside().response().headers())
                    .containsKey(BranchesHeader.NAME.toLowerCase(Locale.ROOT));
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"BYTES(100), FLUSH(stream)", "BYTES(2000000)", "TEXT(1), CLOSE(writer)", "LENGTH(1), BYTES(1)"})
    void handlerThatFailsAfterPartOfItsBodySendsAnError(String body) {
        for (Container container : Container.values()) {
            Server server = servers.of(container);
            Response handled = server.runInTransaction(new Program("GET", HandlerStep.parse(body + ", THROW(handled)")))
                    .response();
            Response unhandled = server.runInTransaction(
                            new Program("GET", HandlerStep.parse(body + ", THROW(unhandled)")))
                    .response();

            assertThat(handled.status() + " " + handled.body())
                    .as("%s", container)
                    .isEqualTo("409 conflict");
            assertThat(unhandled.status() + " " + unhandled.body())
                    .as("%s", container)
                    .isEqualTo("500 error 500");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"CLOSE(stream)", "TEXT(1), CLOSE(writer)", "LENGTH(1), BYTES(1)"})
    void errorStatusAfterACompleteBodyIsSent(String body) {
        for (Container container : Container.values()) {
            Server server = servers.of(container);
            Response response = server.runInTransaction(new Program("GET", HandlerStep.parse(body + ", STATUS(500)")))
                    .response();

            assertThat(response.status()).as("%s", container).isEqualTo(500);
        }
    }

    private static List<Long> seeds() {
        String named = System.getProperty("responses.seed", "");
        return named.isBlank()
                ? LongStream.rangeClosed(1, 300L * Integer.getInteger("test.factor", 1))
                        .boxed()
                        .toList()
                : Stream.of(named.split(",")).map(Long::valueOf).toList();
    }

    private static Comparison compare(Program program, Server server) {
        return new Comparison(program, server, server.runOutside(program), server.runInTransaction(program));
    }

    private static boolean fails(Comparison comparison) {
        return !Differences.unexplained(comparison).isEmpty();
    }

    private static boolean hasSameResponse(Comparison comparison) {
        return comparison.mismatches().stream()
                .noneMatch(mismatch -> mismatch.is("status", "intact", "body", "content-type", "content-disposition"));
    }

    private static String report(Comparison comparison) {
        Server server = comparison.server();
        return "On " + server.container() + ": " + comparison.program()
                + Differences.unexplained(comparison).stream()
                        .map(each -> "\n  " + each)
                        .collect(Collectors.joining());
    }

    private static String replay(long seed) {
        return "\n  Replay: mvn -Dskip.unit.tests -Dit.test=ServletResponsesIT -pl verification/system/features -am verify"
                + " -Dresponses.seed=" + seed;
    }
}
