package dev.concordat.coordinator.rest;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.microsoft.playwright.Browser.NewContextOptions;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Request;
import com.microsoft.playwright.Route;
import com.microsoft.playwright.assertions.LocatorAssertions.IsAttachedOptions;
import com.microsoft.playwright.options.AriaRole;
import com.microsoft.playwright.options.ColorScheme;
import dev.concordat.coordinator.rest.ConsoleBrowser.View;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.LockOperation;
import dev.concordat.protocol.AbortReason;
import dev.concordat.protocol.LockName;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.internal.HeartbeatTerms;
import dev.concordat.protocol.internal.Origin;
import dev.concordat.protocol.internal.OriginHeader;
import dev.concordat.protocol.internal.TicketContext;
import dev.concordat.verification.support.TcpRelay;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.core.io.ClassPathResource;
import org.webjars.WebJarVersionLocator;

/** Tests the console in a browser, including keyboard use, a phone screen and dark mode. */
@SequentialApplicationTests
@Tag("slow")
class ConsoleTest {

    private static final String OPERATOR = "token-of-alice-1";
    private static final String VIEWER = "token-of-bob-1234";
    private static final String CLIENT = "token-of-shop-123";
    private static final String HOSTILE = "<img src=x onerror=alert(1)>";
    private static final IsAttachedOptions LONG_WAIT = new IsAttachedOptions().setTimeout(30_000);

    @TempDir
    static Path directory;

    private static RunningNode node;
    private static FixedResultParticipant ledger;
    private static ConsoleBrowser browser;
    private static String closing;

    @BeforeAll
    static void start() throws IOException {
        browser = ConsoleBrowser.start();
        Path tokens = Files.writeString(
                directory.resolve("tokens"),
                "alice operator " + OPERATOR + "\nbob viewer " + VIEWER + "\nshop client " + CLIENT + "\n");
        node = RunningNode.start(
                directory.resolve("data"),
                "--concordat.security.token-file=" + tokens,
                "--concordat.console.trace-url=http://tracing.example/{transaction}",
                RunningNode.OLD_LOG);
        ledger = new FixedResultParticipant("hazard", "neither the prepared transaction nor its fence row is there");
        call("PUT", "/v1/participants/ledger/instances/l1", "{\"url\":\"" + ledger.url() + "\",\"ttl\":\"PT5M\"}");
        closing = commit("monthly closing", "ledger");
        commit(HOSTILE, "bank-b");
        call("PUT", "/v1/locks/" + "report".repeat(20), "{\"holder\":\"job-7\",\"ttl\":\"1h\"}");
        call("PUT", "/v1/transactions/" + node.newId() + "/locks", "{\"names\":[\"customer:7\"],\"timeout\":\"1h\"}");
    }

    @AfterAll
    static void stop() {
        Stream.of(browser, ledger, node).filter(started -> started != null).forEach(started -> {
            try {
                started.close();
            } catch (Exception e) {
                throw new AssertionError(e);
            }
        });
    }

    private static RunningNode.Response call(String method, String path, String body) {
        return node.send(method, path, body, "Content-Type", "application/json", "Authorization", "Bearer " + OPERATOR);
    }

    private static String commit(String name, String participant) {
        String id =
                call("POST", "/v1/transactions", "{\"name\":\"" + name + "\"}").text("transaction");
        call(
                "POST",
                "/v1/transactions/" + id + "/commit",
                "{\"await\":\"decision\",\"branches\":[{\"branch\":\"1\",\"participant\":\"" + participant
                        + "\",\"vote\":\"prepared\"}]}");
        return id;
    }

    /** The link to each page and the page's heading, in an order that a user can follow. */
    private static final Map<String, String> WAY = new LinkedHashMap<>();

    static {
        WAY.put("Participants", "Participants");
        WAY.put("Locks", "Locks");
        WAY.put("Cluster", "Cluster");
        WAY.put("In doubt", "In doubt");
        WAY.put("monthly closing", "monthly closing");
        WAY.put("Transactions", "Transactions");
        WAY.put("Overview", "Overview");
    }

    private static NewContextOptions device(String name) {
        return name.equals("phone")
                ? new NewContextOptions().setViewportSize(360, 740).setColorScheme(ColorScheme.DARK)
                : new NewContextOptions().setViewportSize(1280, 800).setColorScheme(ColorScheme.LIGHT);
    }

    @ParameterizedTest
    @ValueSource(strings = {"desk", "phone"})
    void everyPageIsAccessibleAndShowsStuckTransactions(String device) throws IOException {
        try (View view = browser.open(OPERATOR, device(device))) {
            Page page = view.page();
            page.navigate(node.base() + "/console");
            page.evaluate(axe());
            for (Map.Entry<String, String> look : WAY.entrySet()) {
                page.getByRole(AriaRole.LINK, new Page.GetByRoleOptions().setName(Pattern.compile("^" + look.getKey())))
                        .first()
                        .click();

                assertThat(page.getByRole(AriaRole.HEADING, new Page.GetByRoleOptions().setLevel(1)))
                        .containsText(look.getValue());
                assertThat(page.getByRole(AriaRole.NAVIGATION)
                                .getByLabel(Pattern.compile("^[1-9] transactions? stuck")))
                        .isVisible();
                assertThat(page.locator("main .loading")).hasCount(0);
                assertThat((Integer) page.evaluate("document.documentElement.scrollWidth - innerWidth"))
                        .as("what does not fit on " + look)
                        .isNotPositive();
                assertThat((Boolean) page.evaluate(OVERLAP))
                        .as("one above the other")
                        .isFalse();
                // The canvas warning comes from axe itself.
                assertThat(view.errors().stream().filter(text -> !text.startsWith("Canvas2D")))
                        .as(look.toString())
                        .isEmpty();
                assertThat((List<?>) page.evaluate(FINDINGS))
                        .as(look.toString())
                        .isEmpty();
            }
        }
    }

    @Test
    void undecidedBranchIsShownWithTheCommandThatAbortsIt() throws IOException {
        String id = node.newId().value();
        try (View view = browser.open(OPERATOR, device("phone"))) {
            Page page = view.page();
            page.navigate(node.base() + "/console/in-doubt");
            page.evaluate(axe());
            call(
                    "POST",
                    "/v1/outcomes",
                    "{\"inquiries\":[{\"transaction\":\"" + id + "\",\"branch\":\"1\",\"participant\":\"east\"}]}");

            assertThat(page.locator("main")).containsText("abort " + id);
            assertThat((Integer) page.evaluate("document.documentElement.scrollWidth - innerWidth"))
                    .isNotPositive();
            assertThat((List<?>) page.evaluate(FINDINGS)).isEmpty();

            call("POST", "/v1/transactions/" + id + "/abort", "{}");
            assertThat(page.locator("main")).not().containsText("abort " + id + " --coordinator");
        }
    }

    @Test
    void lostTransactionGetsNoAdviceToAbortIt() {
        try (View view = browser.open(OPERATOR, device("desk"))) {
            stubResponse(view.page(), "**/console/live", "text/event-stream", """
                    event: viewer
                    data: {"name":"jo","operator":true,"history":false}

                    event: stuck
                    data: {"transactions":0,"undecided":0,"debtors":[],"moreDebtors":0,"inquired":{"transactions":1,"items":[\
                    {"transaction":"01JA5BAAADCB4BQSC8YDAK6QDA","status":"lost","createdAt":"2026-03-01T11:00:00Z",\
                    "holders":[],"branches":[{"branch":"1","participant":"east"}]}]}}

                    event: pulse
                    data: {"at":"2026-03-01T12:00:00Z","node":"n1","leader":"n1","down":[],"failureTolerance":0,\
                    "second":{"at":"2026-03-01T12:00:00Z"}}

                    """);
            view.page().navigate(node.base() + "/console/in-doubt");

            assertThat(view.page().locator("main")).containsText("Do not roll it back by hand");
            assertThat(view.page().locator("main")).not().containsText("before it times out");
        }
    }

    @Test
    void openTransactionIsShownAsTextAndCanBeAborted() throws IOException {
        String id = node.newId().value();
        String name = "<img src=x onerror=alert(1)>" + "W".repeat(72);
        try (View view = browser.open(OPERATOR, device("phone"))) {
            Page page = view.page();
            for (String path : List.of("/console/transactions/" + id, "/console/in-doubt")) {
                call("POST", "/v1/undecided", """
                {"participant":"orders","instance":"o1","transactions":[
                  {"transaction":"%s","initiator":"orders","name":"%s","holders":["orders/o1","stock/s2"]}]}
                """.formatted(id, name));
                page.navigate(node.base() + path);
                page.evaluate(axe());

                Locator row = page.getByRole(AriaRole.ROW, named(id));
                assertThat(row).containsText(name);
                assertThat(row).containsText("orders/o1 and stock/s2");
                assertThat(page.locator("main img")).hasCount(0);
                assertThat((Integer) page.evaluate("document.documentElement.scrollWidth - innerWidth"))
                        .isNotPositive();
                assertThat((List<?>) page.evaluate(FINDINGS)).isEmpty();
            }

            page.getByRole(AriaRole.ROW, named(id)).getByRole(AriaRole.BUTTON).click();
            page.getByRole(AriaRole.BUTTON, named("Yes, abort it")).click();

            assertThat(page.locator("main")).not().containsText(name);
            assertThat(call("GET", "/v1/transactions/" + id, "").text("status")).isEqualTo("aborted");
        }
    }

    @Test
    void begunTransactionWithHoldersHasOneDiagnosisItsNameAndItsDeadline() {
        String begun = call("POST", "/v1/transactions", "{\"name\":\"late order\",\"timeout\":\"150s\"}")
                .text("transaction");
        String unlogged = node.newId().value();
        try (View view = browser.open(OPERATOR, device("desk"))) {
            Page page = view.page();
            call("POST", "/v1/undecided", """
                    {"participant":"stock","instance":"s3","transactions":[
                      {"transaction":"%s","holders":["stock/s3"]},{"transaction":"%s","holders":["stock/s3"]}]}
                    """.formatted(begun, unlogged));

            page.navigate(node.base() + "/console/transactions/" + begun);
            assertThat(page.getByRole(AriaRole.ROW, named(begun))).containsText("late order");
            assertThat(page.locator(".facts")).containsText(Pattern.compile("Deadline.* in [12] min"));
            assertThat(page.locator("main")).not().containsText(Pattern.compile("Nothing to do|has joined"));

            int logged = call("GET", "/v1/transactions?status=active", "")
                    .json()
                    .path("items")
                    .size();
            page.navigate(node.base() + "/console");
            assertThat(page.locator(".tiles")).containsText(logged + 1 + " undecided");
        } finally {
            Stream.of(begun, unlogged).forEach(id -> call("POST", "/v1/transactions/" + id + "/abort", "{}"));
        }
    }

    @Test
    void wrongCountIsAWarningWithBothNumbers() {
        RunningNode.Response begun = call("POST", "/v1/transactions", "{}");
        String path = "/transactions/" + begun.text("transaction");
        String ticket = TicketContext.parse(begun.text("context")).ticket();
        call(
                "POST",
                "/v1" + path + "/calls",
                "{\"ticket\":\"" + ticket + "\",\"call\":\"c1\",\"participant\":\"shop\"}");
        try (View view = browser.open(VIEWER, device("desk"))) {
            Page page = view.page();
            page.navigate(node.base() + "/console" + path);
            assertThat(page.locator(".facts")).containsText("1 reported");

            call("POST", "/v1" + path + "/commit", "{\"calls\":2}");
            page.reload();

            assertThat(page.locator(".matter.warning")).containsText("lacks the starter");
            assertThat(page.locator(".facts")).containsText("1 reported, 2 expected");
            assertThat(page.locator(".matter.calm")).hasCount(0);
        }
    }

    @ParameterizedTest
    @CsvSource({"12:00:56, calm", "12:00:00, alarm"})
    void overviewRaisesTheAlarmOnlyForATransactionThatIsOpenForLong(String began, String tone) {
        try (View view = browser.open(OPERATOR, device("desk"))) {
            Page page = view.page();
            stubResponse(page, "**/console/live", "text/event-stream", """
                    event: stuck
                    data: {"transactions":0,"debtors":[],"inquired":{"transactions":1,"items":[{"createdAt":"2026-03-01T%sZ"}]}}

                    event: pulse
                    data: {"at":"2026-03-01T12:01:00Z","node":"n1","leader":"n1","down":[],"failureTolerance":0,"active":1,"committing":0,"aborting":0,\
                    "second":{"at":"2026-03-01T12:01:00Z","commits":0,"aborts":0}}

                    """.formatted(began));
            page.navigate(node.base() + "/console");

            assertThat(page.locator(".verdict." + tone)).containsText("1 transaction is waiting for a decision");
        }
    }

    @Test
    void branchThatTheCommitOmittedIsShownAsRolledBack() throws IOException {
        String id = call("POST", "/v1/transactions", "{}").text("transaction");
        call("POST", "/v1/transactions/" + id + "/commit", "{}");
        try (View view = browser.open(VIEWER, device("phone"))) {
            Page page = view.page();
            page.navigate(node.base() + "/console/transactions/" + id);
            page.evaluate(axe());
            assertThat(page.getByLabel("Diagnosis")).containsText("its commit listed no branch");

            call(
                    "POST",
                    "/v1/outcomes",
                    "{\"inquiries\":[{\"transaction\":\"" + id + "\",\"branch\":\"1\",\"participant\":\"east\"}]}");

            assertThat(page.getByText("without branch 1 of east, which was rolled back"))
                    .isAttached(LONG_WAIT);
            assertThat(page.locator("main")).not().containsText("Nothing to do");
            assertThat((List<?>) page.evaluate(FINDINGS)).isEmpty();
        }
    }

    @Test
    void suspendedSagaDiffersFromOneWhoseRequestHasDied() {
        String id = call("POST", "/v1/sagas", "{\"timeout\":\"1h\"}").text("transaction");
        call("POST", "/v1/sagas/" + id + "/suspend", "{\"turn\":0}");
        try (View view = browser.open(OPERATOR, device("phone"))) {
            Page page = view.page();
            page.navigate(node.base() + "/console/transactions/" + id);
            assertThat(page.getByText("It is suspended")).isAttached(LONG_WAIT);
            assertThat(page.locator("h1")).containsText("suspended");

            call("POST", "/v1/sagas/" + id + "/resume", "{\"turn\":1,\"claim\":\"a\",\"timeout\":\"1ms\"}");
            assertThat(page.getByText("its request may have died")).isAttached(LONG_WAIT);
            page.navigate(node.base() + "/console/in-doubt");
            assertThat(page.getByText(id)).isAttached(LONG_WAIT);
        } finally {
            call("POST", "/v1/transactions/" + id + "/abort", "{}");
        }
    }

    @Test
    void sagaShowsItsStepsAndTheirProgress() throws IOException {
        String id = call("POST", "/v1/sagas", "{\"timeout\":\"1h\"}").text("transaction");
        String path = "/v1/transactions/" + id;
        for (String step : List.of("1", "2")) {
            call(
                    "POST",
                    path + "/branches",
                    "{\"branch\":\"" + step + "\",\"participant\":\"ledger\",\"kind\":\"step\",\"name\":\"hold-" + step
                            + "\"}");
        }
        call("POST", path + "/abort", "{}");
        try (View view = browser.open(OPERATOR, device("phone"))) {
            Page page = view.page();
            page.navigate(node.base() + "/console/transactions/" + id);
            page.evaluate(axe());

            assertThat(page.getByText("ledger cannot cancel its step")).isAttached(LONG_WAIT);
            assertThat(page.locator("main")).containsText("waits for hold-2");
            assertThat(page.locator("main")).containsText("cancel failed");
            assertThat(page.getByLabel("Steps")).not().containsText("prepared");
            assertThat((List<?>) page.evaluate(FINDINGS)).isEmpty();
        } finally {
            for (String step : List.of("1", "2")) {
                call(
                        "POST",
                        path + "/branches/" + step + "/resolve",
                        "{\"outcome\":\"aborted\",\"reason\":\"undone\"}");
            }
        }
    }

    @Test
    void failedTurnThatCannotBeCancelledIsShownAsStuck() {
        String id = call("POST", "/v1/sagas", "{\"label\":\"trip 4711\",\"timeout\":\"1h\"}")
                .text("transaction");
        String branches = "/v1/transactions/" + id + "/branches";
        call("POST", "/v1/sagas/" + id + "/suspend", "{\"turn\":0}");
        call("POST", "/v1/sagas/" + id + "/resume", "{\"turn\":1,\"claim\":\"a\",\"timeout\":\"5m\"}");
        call("POST", branches, """
                {"branch":"t1.1","participant":"ledger","kind":"step","name":"book-car"}""");
        call("POST", "/v1/sagas/" + id + "/cancel-turn", "{\"turn\":1,\"claim\":\"a\"}");
        try (View view = browser.open(OPERATOR, device("desk"))) {
            Page page = view.page();
            page.navigate(node.base() + "/console/transactions/" + id);
            assertThat(page.getByText("ledger has not cancelled its step book-car"))
                    .isAttached(LONG_WAIT);
            assertThat(page.locator("h1")).containsText("stuck");
            page.navigate(node.base() + "/console/in-doubt");
            assertThat(page.getByRole(AriaRole.ROW, named("book-car"))).containsText("trip 4711");
            page.navigate(node.base() + "/console/transactions/" + id);

            call("POST", branches + "/t1.1/resolve", "{\"outcome\":\"aborted\",\"reason\":\"undone\"}");

            assertThat(page.getByText("It is suspended")).isAttached(LONG_WAIT);
        } finally {
            call("POST", "/v1/transactions/" + id + "/abort", "{}");
        }
    }

    @Test
    void locksPageShowsHoldersWaitersAndDeadlocks() {
        TransactionId victim = node.newId();
        node.lockInOppositeOrder(node.idAt(System.currentTimeMillis() - 1_000), victim);
        TransactionId waiter = node.newId();
        var unused = node.log()
                .append(List.of(new Command.Locking(
                        1,
                        new LockOperation.AcquireForTransaction(
                                new Command.Begin(waiter, null, Duration.ofHours(1), null),
                                List.of(new LockName("customer:7")),
                                Duration.ofHours(1)))));
        try (View view = browser.open(VIEWER, device("desk"))) {
            view.page().navigate(node.base() + "/console/locks");

            assertThat(view.page().locator("td[data-label=Holder]").nth(1)).containsText("job-7");
            assertThat(view.page().locator("td[data-label=Aborted]")).containsText(victim.value());
            assertThat(view.page().locator("td[data-label=Waiters]").first()).containsText(waiter.value());
        }
    }

    /** A script that checks whether the product name and the node name overlap. */
    private static final String OVERLAP = "() => { const [a, b] = ['.brand', '.node p']"
            + ".map(part => document.querySelector(part).getBoundingClientRect());"
            + " return a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom }";

    /** A script that returns axe's violations: rule names with the affected elements. */
    private static final String FINDINGS = "async () => (await axe.run({resultTypes: ['violations']})).violations"
            + ".map(found => found.id + ': ' + found.nodes.map(node => node.html).join(' | '))";

    private static String axe() throws IOException {
        String version = new WebJarVersionLocator().version("axe-core");
        return new ClassPathResource("META-INF/resources/webjars/axe-core/" + version + "/axe.min.js")
                .getContentAsString(StandardCharsets.UTF_8);
    }

    @Test
    void stuckTransactionCanBeFoundAndResolvedByKeyboardAlone() {
        String id = commit("night run", "ledger");
        try (View view = browser.open(OPERATOR, device("desk"))) {
            Page page = view.page();
            page.navigate(node.base() + "/console");

            press(page, "See what to do");
            press(page, "night run");
            assertThat(page.getByRole(AriaRole.HEADING, named("ledger cannot prove that its part was committed.")))
                    .isVisible();
            press(page, "Retry now");
            assertThat(page.locator(".toast")).containsText("ledger still cannot prove it");
            assertThat(page.getByRole(AriaRole.ROW, named("hazard"))).containsText("2 ×");

            press(page, "Record what you found at ledger");
            reach(page, "input");
            page.keyboard().press("Space");
            reach(page, "textarea");
            page.keyboard().type("the entry is in the ledger");
            press(page, "Continue");
            assertThat(page.getByRole(AriaRole.DIALOG)).containsText("the transaction is consistent");
            press(page, "Yes, record it as committed");

            assertThat(page.getByRole(AriaRole.HEADING, named("It is committed, with every branch")))
                    .isVisible();
        }
        RunningNode.Response ended = call("GET", "/v1/transactions/" + id, "");
        assertThat(ended.text("status")).isEqualTo("committed");
        assertThat(ended.response().body()).contains("resolved-by-operator", "the entry is in the ledger", "by alice");
    }

    @Test
    void resolutionAgainstTheDecisionIsNotShownAsFullyCommitted() {
        String id = commit("partially applied", "ledger");
        await().atMost(Duration.ofSeconds(20))
                .until(() -> call("GET", "/v1/transactions/" + id, "")
                        .response()
                        .body()
                        .contains("hazard"));
        call(
                "POST",
                "/v1/transactions/" + id + "/branches/1/resolve",
                "{\"outcome\":\"aborted\",\"reason\":\"the entry is missing\"}");
        try (View view = browser.open(OPERATOR, device("desk"))) {
            view.page().navigate(node.base() + "/console/transactions/" + id);

            Locator matter = view.page().getByLabel("Diagnosis");
            assertThat(matter).containsText("a branch has the opposite outcome.");
            assertThat(matter).containsText("recorded as aborted by alice: the entry is missing");
        }
    }

    private static Page.GetByRoleOptions named(String name) {
        return new Page.GetByRoleOptions().setName(name);
    }

    /** Moves the focus to the element by keyboard and presses Enter. */
    private static void press(Page page, String text) {
        assertThat(page.getByText(text).first()).isVisible();
        reach(page, text);
        page.keyboard().press("Enter");
    }

    /** Presses Tab until the focused element has this text or is an element of this kind. */
    private static void reach(Page page, String wanted) {
        for (int step = 0; step < 60; step++) {
            page.keyboard().press("Tab");
            Locator focused = page.locator(":focus");
            if (focused.count() == 1
                    && (wanted.equals(focused.evaluate("element => element.localName"))
                            || Objects.requireNonNull(focused.textContent()).contains(wanted))) {
                return;
            }
        }
        throw new AssertionError("the keyboard does not reach " + wanted);
    }

    /** Aborts a new transaction as its initiator, not as an operator. */
    private static String abort(String name, String reason) {
        String id = node.newId().value();
        String origin = OriginHeader.of(new Origin(HOSTILE, name)).getOrDefault(OriginHeader.NAME, "");
        node.send(
                "POST",
                "/v1/transactions/" + id + "/abort",
                "{\"reason\":\"" + reason + "\"}",
                "Content-Type",
                "application/json",
                "Authorization",
                "Bearer " + CLIENT,
                OriginHeader.NAME,
                origin);
        return id;
    }

    @Test
    void transactionOfASilentInitiatorShowsWhyItWasAborted() {
        TransactionId id = node.newId();
        String text = new HeartbeatTerms(Duration.ofSeconds(5), 1).describeSilence();
        node.log()
                .append(List.of(new Command.DecideAbort(id, AbortReason.DEADLINE_PASSED, text, List.of())))
                .join();
        try (View view = browser.open(VIEWER, device("desk"))) {
            view.page().navigate(node.base() + "/console/transactions/" + id);

            assertThat(view.page().locator("main")).containsText("because its initiator stopped sending heartbeats");
            assertThat(view.page().locator("main")).containsText("no heartbeat for 5 s (concordat.heartbeat-timeout)");
        }
    }

    @Test
    void explainsATimeoutAStoppedServiceAndAnIdWithoutARecord() {
        String timedOut = abort("slow", "deadline-passed: after 2000 ms");
        try (View view = browser.open(VIEWER, device("desk"))) {
            Page page = view.page();
            page.navigate(node.base() + "/console/transactions/" + timedOut);
            assertThat(page.locator("main")).containsText("It is aborted, because its deadline passed");

            page.navigate(node.base() + "/console/transactions/" + node.newId());
            assertThat(page.locator("main")).containsText("Search the log of the service that began the transaction");

            assertThat(page.evaluate("""
                            async () => {
                              const { errorInWords } = await import('/console/assets/explain.js')
                              return ['is not polling the coordinators', 'closed its connection before it sent results',
                                'sent no results in time'].map(error => errorInWords('stock', 'the instance ' + error))
                            }"""))
                    .isEqualTo(List.of(
                            "stock has stopped, or cannot reach the coordinators.",
                            "stock has stopped, or cannot reach the coordinators.",
                            "stock can be reached, but does not respond in time."));
        }
    }

    @Test
    void overviewLinksAFrequentAbortToItsTransactions() {
        String cause = "promotion responded 404 & " + HOSTILE;
        Stream.of(cause, "it timed out", cause, cause).forEach(reason -> abort("place & pay", "requested: " + reason));
        abort("cancel", cause);
        try (View view = browser.open(VIEWER, device("desk"))) {
            Page page = view.page();
            page.navigate(node.base() + "/console");
            Locator group = page.getByLabel("Recent aborts")
                    .getByRole(AriaRole.ROW)
                    .filter(new Locator.FilterOptions().setHasText("place & pay"))
                    .first();
            assertThat(group.getByRole(AriaRole.CELL)).containsText(new String[] {"place & pay", HOSTILE, cause, "3"});

            group.getByRole(AriaRole.LINK).click();
            Locator list = page.getByRole(AriaRole.TABLE, named("Transactions"));
            assertThat(list.locator("td[data-label=Reason]")).hasText(new String[] {cause, cause, cause});
            assertThat(list.locator("td[data-label=Initiator]").first()).hasText(HOSTILE);

            list.getByRole(AriaRole.LINK).first().click();
            assertThat(page.locator("main")).containsText("Reason: " + cause);
            assertThat(page.locator("main .facts")).containsText(HOSTILE);
            assertThat(page.locator("main img")).hasCount(0);
        }
    }

    @Test
    void rendersMarkupInANameAsText() {
        try (View view = browser.open(OPERATOR, device("desk"))) {
            Page page = view.page();
            page.onDialog(dialog -> {
                throw new AssertionError("a script of somebody else ran");
            });
            page.navigate(node.base() + "/console/in-doubt");

            assertThat(page.getByRole(AriaRole.LINK, named(HOSTILE))).isVisible();
            assertThat(page.locator("main img")).hasCount(0);
        }
    }

    @Test
    void promptsForATokenAndGivesViewersReadOnlyAccess() {
        try (View view = browser.open("", device("desk"))) {
            Page page = view.page();
            page.navigate(node.base() + "/console/in-doubt");
            Locator token = page.getByLabel("Token");

            token.fill("wrong");
            token.press("Enter");
            assertThat(page.getByRole(AriaRole.ALERT)).containsText("does not know that token");
            token.fill(CLIENT);
            token.press("Enter");
            assertThat(page.getByRole(AriaRole.ALERT)).containsText("viewer");
            token.fill(VIEWER);
            token.press("Enter");
            assertThat(page.getByRole(AriaRole.HEADING, named("In doubt"))).isFocused();

            assertThat(page.getByText("you need an operator’s token")).isVisible();
            for (String address :
                    List.of("/console/in-doubt", "/console/transactions/" + closing, "/console/cluster")) {
                page.navigate(node.base() + address);
                assertThat(page.getByText("you need an operator’s token")).isVisible();
                // Actions that would be rejected are not shown.
                assertThat(page.locator("main button:not(.link)")).hasCount(0);
            }
            assertThat(page.context().cookies()).isEmpty();

            page.getByRole(AriaRole.BUTTON, named("Sign out")).click();
            assertThat(page.getByLabel("Token")).isFocused();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"desk", "phone"})
    void manualShowsItsImagesAndFitsTheScreen(String device) {
        try (View view = browser.open("", device(device))) {
            Page page = view.page();
            page.navigate(node.base() + "/");
            page.getByRole(AriaRole.LINK, named("Manual")).click();
            assertThat(page.locator("h1")).hasText("The manual");

            for (String name : List.of("configuration", "compatibility", "console", "how-it-works", "architecture")) {
                page.navigate(node.base() + "/concordat/docs/" + name + ".md");

                assertThat((Integer) page.evaluate("document.documentElement.scrollWidth - innerWidth"))
                        .as("what does not fit on " + name)
                        .isNotPositive();
                assertThat((List<?>) page.evaluate(
                                "[...document.images].filter(one => !one.naturalWidth).map(one => one.src)"))
                        .isEmpty();
            }
            assertThat(page.locator("main img")).isVisible();
        }
    }

    @Test
    void transactionLinksToItsTrace() {
        try (View view = browser.open(OPERATOR, device("desk"))) {
            view.page().navigate(node.base() + "/console/transactions/" + closing);

            assertThat(view.page().getByRole(AriaRole.LINK, named("Trace")))
                    .hasAttribute("href", "http://tracing.example/" + closing);
        }
    }

    /** A stubbed response, so that the page renders as in a cluster of three nodes. */
    private static final String TWO_NODES = """
            {"node":"n1","leader":"n1","term":3,"failureTolerance":0,
             "members":[{"node":"n1","role":"leader","up":true,"url":"http://127.0.0.1:8700"},
              {"node":"n2","role":"follower","up":true,"url":"http://n2.concordat.example:8700","matchIndex":90,
               "lastContactAt":"2026-03-01T12:00:00Z"}],
             "log":{"lastIndex":100,"commitIndex":100,"appliedIndex":100,"snapshotIndex":-1}}""";

    @Test
    void theNodesFitBesideTheMenuOfASmallWindow() {
        try (View view = browser.open(OPERATOR, device("desk").setViewportSize(1090, 800))) {
            Page page = view.page();
            stubResponse(page, "**/v1/cluster", "application/json", TWO_NODES);
            page.navigate(node.base() + "/console/cluster");
            assertThat(page.getByText("Make leader …")).isVisible();

            Object overflowing = page.evaluate("() => { const edge = part => document.querySelector(part)"
                    + ".getBoundingClientRect().right; return Math.max(0, edge('main table') - edge('main')) }");

            assertThat(((Number) Objects.requireNonNull(overflowing)).doubleValue())
                    .isLessThan(1);
        }
    }

    @Test
    void transfersLeadershipAfterConfirmation() {
        try (View view = browser.open(OPERATOR, device("desk"))) {
            Page page = view.page();
            stubResponse(page, "**/v1/cluster", "application/json", TWO_NODES);
            page.route(
                    "**/v1/cluster/leader",
                    route -> route.fulfill(new Route.FulfillOptions()
                            .setContentType("application/json")
                            .setBody("{}")));
            page.navigate(node.base() + "/console/cluster");

            assertThat(page.getByLabel("Nodes")).containsText("10 behind");
            page.getByText("Make leader …").click();
            Request sent = page.waitForRequest(
                    "**/v1/cluster/leader",
                    () -> page.getByText("Transfer leadership to n2").click());

            assertThat(sent.postData()).isEqualTo("{\"node\":\"n2\"}");
            assertThat(page.locator(".toast")).containsText("n2 leads now.");
        }
    }

    /** Stubs the responses of a node with a history. */
    @Test
    void historyAppearsInTheSameList() {
        try (View view = browser.open(OPERATOR, device("desk"))) {
            Page page = view.page();
            keepHistory(page);
            stubResponse(page, "**/v1/history?*", "application/json", """
                    {"items":[{"transaction":"01KJMJ4M00VXZNTR5PDC2SC1VT","name":"of last week","status":"committed",
                      "createdAt":"2026-02-22T12:00:00Z","branches":[],"timeline":[]}],
                     "gaps":[{"from":"2026-02-01T00:00:00Z","to":"2026-02-02T00:00:00Z"}]}""");

            page.navigate(node.base() + "/console/transactions");
            assertThat(page.getByRole(AriaRole.ROW, named("of last week"))).isVisible();
            assertThat(page.getByRole(AriaRole.ROW, named("monthly closing"))).isVisible();
            assertThat(page.getByText("some may be missing")).isVisible();
        }
    }

    /** During an incident, the history database may be the component that is down. */
    @Test
    void unavailableHistoryDoesNotHideCurrentTransactions() {
        try (View view = browser.open(OPERATOR, device("desk"))) {
            Page page = view.page();
            keepHistory(page);
            page.route("**/v1/history?*", hanging -> {});

            page.navigate(node.base() + "/console/transactions");

            assertThat(page.getByRole(AriaRole.ROW, named("monthly closing"))).isVisible();
            assertThat(page.getByText("The history has not responded yet")).isVisible();
        }
    }

    /** Stubs the responses of a node that keeps a history. */
    private static void keepHistory(Page page) {
        stubResponse(page, "**/console/live", "text/event-stream", """
                event: viewer
                data: {"name":"jo","operator":true,"history":true}

                event: stuck
                data: {"transactions":0,"undecided":0,"debtors":[],"moreDebtors":0,"inquired":{"transactions":0,"items":[]}}

                event: pulse
                data: {"at":"2026-03-01T12:00:00Z","node":"n1","leader":"n1","down":[],"failureTolerance":0,\
                "second":{"at":"2026-03-01T12:00:00Z"}}

                """);
    }

    private static void stubResponse(Page page, String address, String type, String response) {
        page.route(
                address,
                route -> route.fulfill(
                        new Route.FulfillOptions().setContentType(type).setBody(response)));
    }

    /** If one list has another page, paging loses no items of the other list. */
    @Test
    void mergesCurrentAndHistoricalTransactionsIntoOneList() {
        try (View view = browser.open(OPERATOR, device("desk"))) {
            view.page().navigate(node.base() + "/console/transactions");

            Object merged = view.page().evaluate("""
                    async () => {
                      const { merged } = await import('/console/assets/pages/transactions.js')
                      const page = (ids, from, next) => ({ items: [...ids].map(id => ({ transaction: id, from })), next })
                      const shown = merged(page('gfd', 'known'), page('fec', 'old', 'c'), 3)
                      return shown.items.map(one => one.transaction + ':' + one.from).join(' ') + ' then ' + shown.next
                    }""");

            assertThat(merged).isEqualTo("g:known f:known e:old then e");
        }
    }

    /** Playwright keeps all tabs visible, like windows side by side. */
    @Test
    @Tag("campaign")
    void twentyVisibleTabsAllShowLiveFigures() {
        try (View view = browser.open(OPERATOR, device("phone"))) {
            Page first = view.page();
            for (int tab = 0; tab < 20; tab++) {
                Page page = tab == 0 ? first : first.context().newPage();
                page.navigate(node.base() + "/console/cluster");
                assertThat(page.locator("#node .dot.live")).isAttached(LONG_WAIT);
            }

            first.evaluate("async () => { window.live = (await import('/console/assets/live.js')).live }");
            Object seen = first.evaluate("live.pulse.at");
            await().atMost(Duration.ofSeconds(30))
                    .pollInSameThread()
                    .until(() -> !Objects.equals(seen, first.evaluate("live.pulse.at")));
        }
    }

    @Test
    void twentyLoadsInOneTabAllShowLiveFigures() {
        try (View view = browser.open(OPERATOR, device("phone"))) {
            Page page = view.page();
            for (int load = 0; load < 20; load++) {
                page.navigate(node.base() + "/console/cluster?load=" + load);
                assertThat(page.locator("#node .dot.live")).isAttached(LONG_WAIT);
            }
        }
    }

    @Test
    void aHiddenPageClosesItsFeedAndOpensItWhenShown() {
        String setHidden = """
                hidden => {
                  Object.defineProperty(document, 'hidden', { value: hidden, configurable: true })
                  document.dispatchEvent(new Event('visibilitychange'))
                }""";
        try (View view = browser.open(OPERATOR, device("desk"))) {
            Page page = view.page();
            List<String> closed = new ArrayList<>();
            page.onRequestFailed(request -> closed.add(request.url()));
            page.navigate(node.base() + "/console");
            assertThat(page.getByText("Live from")).isVisible();
            closed.clear();

            page.evaluate(setHidden, true);
            page.waitForCondition(() -> closed.contains(node.base() + "/console/live"));
            page.waitForRequest("**/console/live", () -> page.evaluate(setHidden, false));

            assertThat(page.locator("#node .dot.live")).isAttached(LONG_WAIT);
        }
    }

    @Test
    void showsThatTheNodeIsUnreachableAndReconnects() {
        try (TcpRelay line = TcpRelay.to(URI.create(node.base()));
                View view = browser.open(OPERATOR, device("desk"))) {
            Page page = view.page();
            page.navigate(line.url() + "/console");
            assertThat(page.getByText("Live from")).isVisible();

            line.cut();
            assertThat(page.getByText("This node does not respond.")).isVisible();
            line.restore();

            assertThat(page.getByText("Live from")).isVisible();
            assertThat(page.getByText("This node does not respond.")).isHidden();
        }
    }
}
