package dev.concordat.coordinator.process;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Browser.NewContextOptions;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.assertions.LocatorAssertions.ContainsTextOptions;
import com.microsoft.playwright.options.AriaRole;
import dev.concordat.coordinator.cli.Shell;
import dev.concordat.coordinator.rest.ConsoleBrowser;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests what the console and the command line show while three nodes fail one after the other. */
@Tag("campaign")
class ConsoleClusterIT {

    /** The limit that the manual states. */
    private static final ContainsTextOptions PROMPTLY = new ContainsTextOptions().setTimeout(10_000);

    private static final ContainsTextOptions EVENTUALLY = new ContainsTextOptions().setTimeout(30_000);

    @Test
    void everyConsoleShowsAFrozenNodeADeadNodeAndALostMajority(@TempDir Path directory) throws Exception {
        try (ConsoleBrowser browser = ConsoleBrowser.start();
                ProcessCluster cluster = new ProcessCluster(directory);
                ConsoleBrowser.View view = browser.open("", new NewContextOptions())) {
            for (int node = 0; node < 3; node++) {
                cluster.start(node, null);
            }
            cluster.awaitReady(Duration.ofSeconds(90));
            int leader = cluster.leader();
            int follower = (leader + 1) % 3;
            int victim = (leader + 2) % 3;
            Page atLeader = open(view, cluster, leader, "/console/cluster");
            Page atFollower = open(view, cluster, follower, "/console");
            Page atVictim = open(view, cluster, victim, "/console");
            assertThat(row(atLeader, victim)).containsText("Make leader");
            assertThat(run(cluster, "cluster")).contains("3 of 3 nodes up, survives 1 more failure");

            cluster.signal(victim, "STOP");
            assertThat(atVictim.locator("#banner")).containsText("This node does not respond", PROMPTLY);
            assertThat(atVictim.locator(".verdict.calm")).hasCount(0);
            assertThat(atFollower.locator("#banner")).containsText(name(victim) + " is down", PROMPTLY);
            cluster.signal(victim, "CONT");
            assertThat(atFollower.locator("main")).containsText("survives 1 more failure", EVENTUALLY);
            assertThat(atFollower.locator("#banner")).not().containsText("is down", EVENTUALLY);
            atVictim.close();

            cluster.kill(victim);
            for (Page page : List.of(atLeader, atFollower)) {
                assertThat(page.locator("#banner")).containsText(name(victim) + " is down", PROMPTLY);
                assertThat(page.locator("#banner")).containsText("survives no further failure");
                assertThat(row(page, victim)).containsText("down", PROMPTLY);
                assertThat(row(page, victim)).not().containsText("Make leader");
                assertThat(page.locator(".verdict.calm")).hasCount(0);
            }
            assertThat(run(cluster, "doctor")).contains("2 of 3 nodes up, survives no further failure");

            row(atLeader, follower).getByText("Remove").click();
            atLeader.getByRole(AriaRole.DIALOG).locator(".danger").click();
            assertThat(atLeader.getByRole(AriaRole.DIALOG)).containsText("Nothing was changed", EVENTUALLY);
            assertThat(atLeader.locator("[data-label=Result]")).containsText("refused", EVENTUALLY);

            cluster.kill(leader);
            assertThat(atFollower.locator("#banner")).containsText("The majority is lost", PROMPTLY);
            assertThat(atFollower.locator("#banner")).containsText("A majority needs 1 more node");
            assertThat(row(atFollower, leader)).containsText("down", PROMPTLY);
            assertThat(row(atFollower, victim)).containsText("down");
            assertThat(atLeader.locator("#banner")).containsText("This node does not respond", PROMPTLY);
            assertThat(run(cluster, "cluster")).contains("NO LEADER, 1 of 3 nodes up, a majority needs 1 more");
        }
    }

    private static Page open(ConsoleBrowser.View view, ProcessCluster cluster, int node, String path) {
        Page page = view.page().context().newPage();
        page.navigate(cluster.urls().get(node) + path);
        assertThat(page.locator("main")).containsText("The cluster survives 1 more failure", EVENTUALLY);
        return page;
    }

    private static String name(int node) {
        return "n" + (node + 1);
    }

    private static Locator row(Page page, int node) {
        return page.getByLabel("Nodes").getByRole(AriaRole.ROW, new Locator.GetByRoleOptions().setName(name(node)));
    }

    private static String run(ProcessCluster cluster, String command) {
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(text, true, StandardCharsets.UTF_8);
        Shell.run(List.of(command, "--coordinator=" + String.join(",", cluster.urls())), Map.of(), out, out);
        return text.toString(StandardCharsets.UTF_8);
    }
}
