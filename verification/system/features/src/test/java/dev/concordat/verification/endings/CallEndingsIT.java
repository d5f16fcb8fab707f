package dev.concordat.verification.endings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.concordat.verification.endings.app.Caller;
import dev.concordat.verification.endings.app.Ending;
import dev.concordat.verification.endings.app.Surrounding;
import dev.concordat.verification.site.PlainCaller;
import dev.concordat.verification.site.ServiceProcess;
import dev.concordat.verification.site.SharedServers;
import dev.concordat.verification.support.Http;
import dev.concordat.verification.support.ProcessReaper;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Combines the ways in which a handler ends with error pages, filters, a proxy and each kind of caller, and checks one rule: the
 * callee's row exists exactly if the caller received a success and the transaction committed.
 */
@Tag("campaign")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class CallEndingsIT {

    private final SharedServers servers = SharedServers.shared();
    private Path directory;
    private ProcessReaper reaper;
    private Service boot3;
    private Service boot4;

    @BeforeAll
    void start() throws IOException {
        directory = Files.createTempDirectory("concordat-endings-");
        reaper = ProcessReaper.start(directory);
        boot3 = Service.start("endings3", "3.5", directory, reaper);
        boot4 = Service.start("endings4", "4.2", directory, reaper);
        ServiceProcess.awaitReady(boot3.process());
        ServiceProcess.awaitReady(boot4.process());
    }

    @AfterAll
    void stop() {
        boot3.close();
        boot4.close();
        reaper.close();
    }

    @Test
    void ruleHoldsForEveryPairOfChoices() throws Exception {
        assertThat(violations(boot3, boot4, each -> coversPairs(each, 0))).isEmpty();
        assertThat(violations(boot4, boot3, each -> coversPairs(each, 5))).isEmpty();
    }

    @Test
    void ruleHoldsForEveryCombination() throws Exception {
        assertThat(violations(boot3, boot4, each -> true)).isEmpty();
        assertThat(violations(boot4, boot3, each -> true)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "THROWS, ERROR_PAGE_SUCCEEDS, REST_CLIENT",
        "THROWS, ERROR_PAGE_SUCCEEDS, SAGA",
        "THROWS, ERROR_PAGE_SUCCEEDS, PLAIN",
        "THROWS, ERROR_PAGE_REDIRECTS, WEB_CLIENT",
        "THROWS, ERROR_PAGE_REDIRECTS, PLAIN",
        "THROWS, ERROR_PAGE_REDIRECTS, CLIENT_THAT_FOLLOWS_REDIRECTS",
        "ROLLS_BACK, FILTER_SWALLOWS, EARLY_PREPARE",
        "RESPONDS_409, NOTHING, HIDING_REST_CLIENT",
        "RESPONDS_409, NOTHING, HIDING_TEMPLATE",
        "RESPONDS_409, NOTHING, HIDING_WEB_CLIENT"
    })
    void abortNamesTheRouteAndTheCauses(Ending ending, Surrounding around, Caller caller) throws Exception {
        EndingCase hidden = new EndingCase(ending, around, caller, false);

        for (Service callee : List.of(boot3, boot4)) {
            String outcome =
                    hidden.run(callee.equals(boot3) ? boot4 : boot3, callee).outcome();

            assertThat(outcome).contains("undone", "error page");
            if (caller == Caller.PLAIN) {
                // This outcome is the coordinator's record, which holds no path.
                assertThat(outcome).doesNotContain("/" + ending);
                assertThat(callee.process().log()).content().containsPattern("its REST caller.*/" + ending);
            } else {
                assertThat(outcome).contains("/" + ending);
            }
        }
    }

    @Test
    void plainCallerMayFollowTheRedirectOfAReadAfterItsWrite() throws Exception {
        PlainCaller plain = PlainCaller.begin(servers.coordinator());
        Http http = EndingCase.clientOf(plain);

        http.send("POST", boot4.url().resolve("/RETURNS?row=first"));
        assertThat(EndingCase.follow(http, http.get(boot4.url().resolve("/latest")))
                        .body())
                .isEqualTo("done");
        assertThat(http.get(boot4.url().resolve("/REDIRECT_VIEW?row=second")).statusCode())
                .isEqualTo(409);

        assertThat(plain.commit(2).status()).isEqualTo(200);
        assertThat(settledRows(boot4)).contains("first").doesNotContain("second");
    }

    @Test
    void responseMayBeLargerThanTheHeap() throws Exception {
        PlainCaller plain = PlainCaller.begin(servers.coordinator());
        HttpRequest.Builder request = HttpRequest.newBuilder(boot4.url().resolve("/download?row=large"));

        try (InputStream body = EndingCase.clientOf(plain)
                .send(request, HttpResponse.BodyHandlers.ofInputStream())
                .body()) {
            assertThat(body.transferTo(OutputStream.nullOutputStream())).isEqualTo(400_000_000);
        }

        assertThat(plain.commit(1).status()).isEqualTo(200);
        assertThat(settledRows(boot4)).contains("large");
    }

    /** Selects a Latin square, which has every pair because there are no fewer endings or surroundings than callers. */
    private static boolean coversPairs(EndingCase each, int shift) {
        int position = List.of(Ending.values()).indexOf(each.ending())
                + List.of(Surrounding.values()).indexOf(each.around())
                + shift;
        return each.caller() == List.of(Caller.values()).get(position % Caller.values().length);
    }

    private static List<EndingCase> allCases() {
        List<EndingCase> cases = new ArrayList<>();
        for (Ending ending : Ending.values()) {
            for (Surrounding around : Surrounding.values()) {
                for (Caller caller : Caller.values()) {
                    cases.add(new EndingCase(ending, around, caller, false));
                    if (cases.getLast().isOrdinarySuccess()) {
                        cases.add(new EndingCase(ending, around, caller, true));
                    }
                }
            }
        }
        return cases;
    }

    private List<String> violations(Service initiator, Service callee, Predicate<EndingCase> selected)
            throws Exception {
        List<String> violations = new ArrayList<>();
        Map<EndingCase, EndingCase.Result> results = new LinkedHashMap<>();
        for (EndingCase each : allCases().stream().filter(selected).toList()) {
            EndingCase.Result result = each.run(initiator, callee);
            results.put(each, result);
            if (each.mustCommit() && !result.committed()) {
                violations.add("no commit: " + each + " " + result);
            }
            if (each.isOrdinarySuccess() && !each.runOutside(callee).response().equals(result.response())) {
                violations.add("another response: " + each + " " + result);
            }
        }
        List<String> rows = settledRows(callee);
        results.forEach((each, result) -> {
            boolean expected =
                    result.succeeded() && result.committed() && each.ending().kind() != Ending.Kind.NO_WORK;
            int found = Collections.frequency(rows, result.row());
            if (found != (expected ? 1 : 0)) {
                violations.add(found + " rows: " + each + " " + result);
            }
        });
        assertThat(results).isNotEmpty();
        return violations;
    }

    private List<String> settledRows(Service service) {
        String prepared = "select gid from pg_prepared_xacts where database = current_database()";
        await().atMost(ServiceProcess.LIMIT)
                .until(() -> SharedServers.query(service.database(), prepared).isEmpty());
        return service.rows();
    }
}
