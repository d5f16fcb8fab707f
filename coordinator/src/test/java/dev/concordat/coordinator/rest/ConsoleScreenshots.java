package dev.concordat.coordinator.rest;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.microsoft.playwright.Browser.NewContextOptions;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.AriaRole;
import com.microsoft.playwright.options.ColorScheme;
import dev.concordat.coordinator.rest.ConsoleBrowser.View;
import dev.concordat.protocol.internal.Origin;
import dev.concordat.protocol.internal.OriginHeader;
import dev.concordat.verification.support.CoordinatorNode;
import dev.concordat.verification.support.Ports;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * Generates the screenshots for the documentation: three nodes and a working bank for the overview, and then a clinic that
 * is down and a ledger that cannot prove the outcome of its branch, a saga, and at last a stopped node. {@code -Dconsole.pictures} names the directory, and {@code
 * -Dconsole.all-looks=true} adds dark and phone variants.
 */
@SequentialApplicationTests
@EnabledIfSystemProperty(named = "console.pictures", matches = ".+")
class ConsoleScreenshots {

    private static final Duration HEALTHY_DURATION = Duration.ofSeconds(35);
    private static final Duration STUCK_DURATION = Duration.ofSeconds(8);
    private static final long PAUSE_NANOS = 60_000_000;
    private static final AtomicInteger KEYS = new AtomicInteger(80_000);
    private static final List<String> NAMES =
            List.of("Transfers.transfer", "Rents.collect", "Payroll.pay", "Refunds.refund");

    enum Appearance {
        LIGHT(1180, 760, ColorScheme.LIGHT, ""),
        DARK(1180, 760, ColorScheme.DARK, "-dark"),
        PHONE(390, 800, ColorScheme.LIGHT, "-phone");

        private final int width;
        private final int height;
        private final ColorScheme scheme;
        private final String suffix;

        Appearance(int width, int height, ColorScheme scheme, String suffix) {
            this.width = width;
            this.height = height;
            this.scheme = scheme;
            this.suffix = suffix;
        }

        NewContextOptions options() {
            return new NewContextOptions().setViewportSize(width, height).setColorScheme(scheme);
        }
    }

    @TempDir
    private Path directory = Path.of("");

    private String stuck = "";
    private String saga = "";

    @Test
    void generatesScreenshots() throws IOException, InterruptedException {
        List<CoordinatorNode> members = CoordinatorNode.cluster(List.of("n1", "n2", "n3"), directory);
        try (ConsoleBrowser browser = ConsoleBrowser.start();
                RunningNode n1 = RunningNode.startUnready(members.get(0));
                RunningNode n2 = RunningNode.startUnready(members.get(1));
                RunningNode n3 = RunningNode.startUnready(members.get(2));
                FixedResultParticipant bank = new FixedResultParticipant("done", "");
                FixedResultParticipant ledger = new FixedResultParticipant(
                        "hazard", "neither the prepared transaction nor its fence row is there")) {
            n1.awaitReadiness(200);
            n2.awaitReadiness(200);
            n3.awaitReadiness(200);
            register(n1, "bank-a", "a-1", bank.url(), "PT5M");
            register(n1, "bank-a", "a-2", bank.url(), "PT5M");
            register(n1, "bank-b", "b-1", bank.url(), "PT5M");
            register(n1, "ledger", "l-1", ledger.url(), "PT5M");
            Thread traffic = Thread.startVirtualThread(() -> work(n1));
            // The overview plots rates over time, so the picture needs a history of traffic.
            Thread.sleep(HEALTHY_DURATION);
            capture(browser, leader(n1, n2, n3).base(), "overview");

            register(n1, "clinic", "c-1", "http://127.0.0.1:" + Ports.free(), "PT1S");
            stuck = commit(n1, "Ledger.close", "2026-11", "bank-a", "ledger");
            commit(n1, "Visits.book", "4711", "bank-b", "clinic");
            commit(n1, "Visits.book", "4712", "bank-a", "clinic");
            saga = suspendSaga(n1);
            n1.post("/v1/transactions/" + stuck + "/retry", "{}");
            // The console shows a slow transaction as stuck only after five seconds.
            Thread.sleep(STUCK_DURATION);
            capture(browser, leader(n1, n2, n3).base(), "in-doubt", "transaction", "saga", "participants");
            traffic.interrupt();
            traffic.join();
            NAMES.forEach(name -> {
                if (name.startsWith("Re")) {
                    abort(n1, name);
                }
                commit(n1, name, nextKey(), "bank-a", "bank-b");
            });
            capture(browser, leader(n1, n2, n3).base(), "transactions");

            RunningNode leader = leader(n1, n2, n3);
            (leader.equals(n3) ? n2 : n3).close();
            leader.send("DELETE", "/v1/cluster/members/" + leader.log().status().node() + "?reason=a+new+disk", null);
            await().until(() -> leader.log().status().failureTolerance() == 0);
            capture(browser, leader.base(), "cluster");
        }
    }

    private static String nextKey() {
        return "payment " + KEYS.incrementAndGet();
    }

    private static String suspendSaga(RunningNode node) {
        String id = node.post("/v1/sagas", """
                {"name":"book-trip","label":"trip 4711","timeout":"72h"}""").text("transaction");
        List<String> steps = List.of("hold-seat", "authorize-card");
        for (int step = 0; step < steps.size(); step++) {
            node.post("/v1/transactions/" + id + "/branches", """
                    {"branch":"%d","participant":"bank-a","kind":"step","name":"%s","vote":"prepared"}""".formatted(step + 1, steps.get(step)));
        }
        node.post("/v1/sagas/" + id + "/suspend", "{\"turn\":0}");
        return id;
    }

    /** Returns the leader, which knows the replication progress of the other nodes. */
    private static RunningNode leader(RunningNode... nodes) {
        return Stream.of(nodes)
                .filter(node -> {
                    RunningNode.Response cluster = node.get("/v1/cluster");
                    return cluster.text("leader").equals(cluster.text("node"));
                })
                .findFirst()
                .orElseThrow();
    }

    private static void register(RunningNode node, String participant, String instance, String url, String ttl) {
        node.put(
                "/v1/participants/" + participant + "/instances/" + instance,
                "{\"url\":\"" + url + "\",\"ttl\":\"" + ttl + "\"}");
    }

    /** Generates varying traffic until interrupted. */
    private static void work(RunningNode node) {
        try (ExecutorService callers = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int turn = 0; !Thread.currentThread().isInterrupted(); turn++) {
                String name = NAMES.get(turn * 7 % NAMES.size());
                callers.execute(
                        turn % 70 == 5
                                ? () -> abort(node, name)
                                : () -> commit(node, name, nextKey(), "bank-a", "bank-b"));
                LockSupport.parkNanos((long) (PAUSE_NANOS * (1 + Math.sin(turn / 60.0) * 0.6)));
            }
        }
    }

    private static String commit(RunningNode node, String name, String key, String first, String second) {
        return decide(node, name, key, "commit", """
                {"await":"decision","branches":[{"branch":"1","participant":"%s","vote":"prepared"},
                {"branch":"2","participant":"%s","vote":"prepared"}]}""".formatted(first, second));
    }

    private static void abort(RunningNode node, String name) {
        String cause = name.startsWith("Rents")
                ? "the method threw com.example.LeaseEndedException"
                : "the method threw com.example.UnknownAccountException after a POST call to bank-b failed with status 404";
        decide(node, name, nextKey(), "abort", "{\"reason\":\"" + cause + "\"}");
    }

    private static String decide(RunningNode node, String name, String key, String decision, String body) {
        String id = node.newId().value();
        String origin = OriginHeader.of(new Origin("payments", name, key)).getOrDefault(OriginHeader.NAME, "");
        node.send(
                "POST",
                "/v1/transactions/" + id + "/" + decision,
                body,
                "Content-Type",
                "application/json",
                OriginHeader.NAME,
                origin);
        return id;
    }

    private void capture(ConsoleBrowser browser, String base, String... pages) throws IOException {
        Path target = Path.of(System.getProperty("console.pictures", "."));
        List<Appearance> appearances =
                Boolean.getBoolean("console.all-looks") ? List.of(Appearance.values()) : List.of(Appearance.LIGHT);
        for (Appearance appearance : appearances) {
            try (View view = browser.open("", appearance.options())) {
                Page page = view.page();
                for (String name : pages) {
                    String address = switch (name) {
                        case "overview" -> "";
                        case "transaction" -> "/transactions/" + stuck;
                        case "saga" -> "/transactions/" + saga;
                        default -> "/" + name;
                    };
                    page.navigate(base + "/console" + address);
                    assertThat(page.getByRole(AriaRole.HEADING, new Page.GetByRoleOptions().setLevel(1)))
                            .isVisible();
                    assertThat(page.locator("main .loading")).hasCount(0);
                    assertThat(page.getByText("Live from")).hasCount(1);
                    if (name.equals("overview")) {
                        assertThat(page.getByLabel("Recent aborts")).isVisible();
                    }
                    if (List.of("in-doubt", "cluster").contains(name)) {
                        assertThat(page.getByLabel("Recent operator actions")).isVisible();
                    }
                    int height = (Integer)
                            Objects.requireNonNull(
                                    page.evaluate(
                                            "Math.max(430, Math.round(document.querySelector('main').getBoundingClientRect().bottom) + 30)"));
                    page.setViewportSize(appearance.width, name.equals("transactions") ? appearance.height : height);
                    SmallPng.write(page.screenshot(), target.resolve("console-" + name + appearance.suffix + ".png"));
                    page.setViewportSize(appearance.width, appearance.height);
                }
            }
        }
    }
}
