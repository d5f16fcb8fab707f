package dev.concordat.coordinator.rest;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Browser.NewContextOptions;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Route;
import com.microsoft.playwright.assertions.LocatorAssertions.ContainsTextOptions;
import com.microsoft.playwright.options.AriaRole;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests in a browser what operators type and click: searches, tokens, and actions that are refused or fail. */
@SequentialApplicationTests
@Tag("slow")
class ConsoleInputTest {

    private static final String OPERATOR = "token-of-alice-1";
    private static final String TOKENS = "alice operator " + OPERATOR + "\n";

    /** Several of the pages' polling intervals. */
    private static final ContainsTextOptions POLLED = new ContainsTextOptions().setTimeout(15_000);

    @TempDir
    static Path directory;

    @AutoClose
    private static ConsoleBrowser browser;

    @AutoClose
    private static RunningNode node;

    @AutoClose
    private ConsoleBrowser.View view;

    private Page page;

    @BeforeAll
    static void start() throws IOException {
        browser = ConsoleBrowser.start();
        Path tokens = Files.writeString(directory.resolve("tokens"), TOKENS + "bob viewer token-of-bob-1234\n");
        node = RunningNode.start(directory.resolve("data"), "--concordat.security.token-file=" + tokens);
    }

    @BeforeEach
    void open() {
        view = browser.open(OPERATOR, new NewContextOptions());
        page = view.page();
    }

    private static RunningNode.Response post(String path, String body) {
        return node.send("POST", path, body, "Content-Type", "application/json", "Authorization", "Bearer " + OPERATOR);
    }

    private static String begin(String name) {
        return post("/v1/transactions", "{\"timeout\":\"5m\",\"name\":\"" + name + "\"}")
                .text("transaction");
    }

    /** Commits a transaction whose participant has no instance, so that it is stuck. */
    private static String commitAt(String participant, String name) {
        String id = begin(name);
        post("/v1/transactions/" + id + "/commit", """
                {"await":"decision","branches":[{"branch":"1","participant":"%s","vote":"prepared"}]}""".formatted(participant));
        return id;
    }

    private void click(String button) {
        page.getByRole(AriaRole.BUTTON, new Page.GetByRoleOptions().setName(button))
                .click();
    }

    private void search(String field, String text) {
        page.getByRole(AriaRole.SEARCH).getByLabel(field).fill(text);
        click("Search");
    }

    private Locator content() {
        return page.locator("main");
    }

    @Test
    void formShowsTheListsFiltersAfterBackForwardAndShowAll() {
        begin("first-name");
        begin("second-name");
        page.navigate(node.base() + "/console/transactions");
        search("Id or name", "first-name");
        page.getByLabel("State").selectOption("active");
        search("Id or name", "second-name");

        page.goBack();
        assertSearch("first-name", "", "first-name");
        assertThat(content()).not().containsText("second-name");

        page.goForward();
        assertSearch("second-name", "active", "second-name");
        assertThat(content()).not().containsText("first-name");

        page.locator("[name=participant]").fill("never-sent");
        page.getByText("Show all").click();
        assertSearch("", "", "first-name");
        assertThat(page.locator("[name=participant]")).hasValue("");
    }

    private void assertSearch(String name, String status, String listed) {
        assertThat(page.locator("[name=text]")).hasValue(name);
        assertThat(page.locator("[name=status]")).hasValue(status);
        assertThat(page.getByRole(AriaRole.TABLE)).containsText(listed);
    }

    @Test
    void listDropsATransactionThatLeavesItsStateAndHoldsBackNewerOnes() {
        String kept = begin("filtered");
        String aborted = begin("filtered");
        page.navigate(node.base() + "/console/transactions?status=active&name=filtered");
        assertThat(content()).containsText(aborted);

        String newer = begin("filtered");
        post("/v1/transactions/" + aborted + "/abort", "{}");

        assertThat(content()).not().containsText(aborted, POLLED);
        assertThat(content()).containsText(kept);
        assertThat(content()).not().containsText(newer);
        click("Show newer transactions");
        assertThat(content()).containsText(newer);
    }

    @Test
    void findsPastedParticipantsNamesAndIds() {
        String id = commitAt("bank-a", "pasted");
        for (String participant : List.of("Bank-A", "bank-a ", "“bank-a”")) {
            page.navigate(node.base() + "/console/transactions");
            search("Participant", participant);
            assertThat(page.locator("[name=participant]")).hasValue("bank-a");
            assertThat(content()).containsText(id);
        }
        search("Id or name", " 'pasted' ");
        assertSearch("pasted", "", id);
        for (String text : List.of('"' + id + "\",", "transaction=" + id.toLowerCase(Locale.ROOT))) {
            page.navigate(node.base() + "/console/transactions");
            search("Id or name", text);
            assertThat(page).hasURL(node.base() + "/console/transactions/" + id);
        }
    }

    @Test
    void explainsATokenInCurlyQuotesAndReturnsToTheSignInWhenItIsRevoked() throws IOException {
        try (ConsoleBrowser.View anonymous = browser.open("", new NewContextOptions())) {
            page = anonymous.page();
            page.navigate(node.base() + "/console/locks");
            page.getByLabel("Token").fill("“token-of-bob-1234”");
            click("Sign in");
            assertThat(page.getByRole(AriaRole.ALERT)).containsText("curly quotes");
            page.getByLabel("Token").fill("token-of-bob-1234");
            click("Sign in");
            assertThat(content()).containsText("No lock is held");

            Files.writeString(directory.resolve("tokens"), TOKENS);

            assertThat(content()).containsText("no longer accepts your token", POLLED);
            assertThat(page.evaluate("sessionStorage.length")).isEqualTo(0);
            page.getByLabel("Token").fill(OPERATOR);
            click("Sign in");
            assertThat(page.locator("#node")).containsText("alice");
        }
    }

    @Test
    void findsATransactionByItsBusinessKeyAndShowsItAsText() {
        String key = "<img src=x> 4711";
        String id = post("/v1/transactions", "{\"label\":\"" + key + "\"}").text("transaction");
        String other = begin("unlabelled");
        page.navigate(node.base() + "/console/transactions");

        search("Business key", key);

        assertThat(page.getByRole(AriaRole.TABLE)).containsText(id);
        assertThat(content()).not().containsText(other);
        page.getByText(id).click();
        assertThat(page.locator("h1")).containsText(key);
        assertThat(page.locator("main img")).hasCount(0);
    }

    @Test
    void abortOfAServicesOpenTransactionNamesTheOperatorAndIsListed() {
        String id = node.newId().value();
        post("/v1/undecided", """
                {"participant":"orders","instance":"o1","transactions":[
                  {"transaction":"%s","initiator":"orders","label":"order 17","holders":["orders/o1","stock/s2"]}]}
                """.formatted(id));
        page.navigate(node.base() + "/console/transactions?label=Order+17");
        click("Abort");
        page.getByLabel("Why").fill("it blocks the night run");
        click("Yes, abort it");
        assertThat(page.locator(".toast")).containsText("The abort is decided");

        page.navigate(node.base() + "/console/in-doubt");
        Locator action = page.getByLabel("Recent operator actions")
                .getByRole(AriaRole.ROW)
                .filter(new Locator.FilterOptions().setHasText(id));
        assertThat(action.getByRole(AriaRole.CELL))
                .containsText(new String[] {"alice", "abort", "done", "it blocks the night run"});

        action.getByRole(AriaRole.LINK).click();
        assertThat(page.locator("main .facts"))
                .containsText(Pattern.compile("Aborted by\\s*alice\\s*Had work at\\s*orders, stock"));
    }

    @Test
    void refusedAbortStaysOnTheScreenWithItsReason() {
        String id = begin("refused");
        page.navigate(node.base() + "/console/transactions/" + id);
        click("Abort");
        post("/v1/transactions/" + id + "/commit", "{}");

        click("Yes, abort it");

        assertThat(page.getByRole(AriaRole.DIALOG).getByRole(AriaRole.ALERT)).containsText("commit");
        assertThat(page.locator(".toast")).hasCount(0);
    }

    @Test
    void failedRequestsPromiseNoRetryAndClaimNoResult() {
        page.route(Pattern.compile("/(abort|retry|backup)$"), Route::abort);

        page.navigate(node.base() + "/console/transactions/" + begin("unsent"));
        click("Abort");
        click("Yes, abort it");
        assertThat(page.getByRole(AriaRole.DIALOG))
                .containsText("the result is unknown. The request is not sent again");

        page.navigate(node.base() + "/console/transactions/" + commitAt("bank-b", "unretried"));
        page.getByText("Retry now").click();
        assertThat(page.locator(".toast")).containsText("The retry failed.");

        page.navigate(node.base() + "/console/cluster");
        click("Download a backup");
        assertThat(page.locator(".toast")).hasText("No backup was saved. This node did not respond.");
    }
}
