package dev.concordat.participant.calls;

import dev.concordat.participant.GlobalTransactionContext;
import dev.concordat.participant.propagation.OutgoingCalls;
import dev.concordat.participant.propagation.PropagatingHttpClient;
import dev.concordat.participant.testapp.Journeys;
import dev.concordat.participant.testapp.Notes;
import jakarta.servlet.AsyncContext;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Collections;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.springframework.core.task.AsyncTaskExecutor;
import org.springframework.http.HttpMethod;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

/** Handlers for calls to unlisted hosts and for the limits of a transaction. */
@RestController
class UnlistedController {

    private final Notes notes;
    private final Journeys journeys;
    private final RestClient http;
    private final AsyncTaskExecutor executor;
    private final TransactionTemplate transactions;
    private final JdbcTemplate jdbc;

    /** The pool of the other client has fewer connections than the recursion needs. */
    private final HttpClient unpooled;

    UnlistedController(
            Notes notes,
            Journeys journeys,
            RestClient http,
            AsyncTaskExecutor executor,
            TransactionTemplate transactions,
            JdbcTemplate jdbc,
            OutgoingCalls calls) {
        this.unpooled = new PropagatingHttpClient(HttpClient.newHttpClient(), calls);
        this.notes = notes;
        this.journeys = journeys;
        this.http = http;
        this.executor = executor;
        this.transactions = transactions;
        this.jdbc = jdbc;
    }

    @RequestMapping("/headers")
    String headers(HttpServletRequest request) {
        return Collections.list(request.getHeaderNames()).stream()
                .filter(name -> name.regionMatches(true, 0, "concordat", 0, 9))
                .map(name -> name + ": " + request.getHeader(name))
                .collect(Collectors.joining("\n", "[", "]"));
    }

    @RequestMapping("/caught/flushed")
    void caughtAfterFlush(HttpServletResponse response) throws IOException {
        response.getOutputStream().write(new byte[20_000]);
        response.flushBuffer();
        ignoringFailure(() -> notes.write("a"));
    }

    @RequestMapping("/caught/redirect")
    void caughtBeforeRedirect(HttpServletResponse response) throws IOException {
        ignoringFailure(() -> notes.write("a"));
        response.sendRedirect("/shown");
    }

    @RequestMapping("/caught/error")
    void caughtBeforeError(HttpServletResponse response) throws IOException {
        ignoringFailure(() -> notes.write("a"));
        response.sendError(404);
    }

    @RequestMapping("/background/executor")
    void onExecutor() {
        executor.execute(() -> ignoringFailure(() -> notes.write("a")));
    }

    @RequestMapping("/background/future")
    CompletableFuture<Void> inFuture() {
        return executor.submitCompletable(() -> notes.write("a"));
    }

    @RequestMapping("/background/async-context")
    void inAsyncContext(HttpServletRequest request) {
        AsyncContext async = request.startAsync();
        async.start(() -> {
            ignoringFailure(() -> notes.write("a"));
            async.complete();
        });
    }

    @RequestMapping("/background/thread")
    void onNewThread() throws InterruptedException {
        Thread thread = new Thread(() -> ignoringFailure(() -> notes.write("a")));
        thread.start();
        thread.join(TimeUnit.SECONDS.toMillis(20));
    }

    @RequestMapping("/read-write-by-sql")
    void readWriteBySql() {
        transactions.executeWithoutResult(status -> {
            jdbc.execute("set transaction read write");
            notes.write("a");
        });
    }

    @RequestMapping("/global/write")
    void writeInGlobalTransaction() throws Exception {
        journeys.run(() -> notes.write("a"));
    }

    @RequestMapping("/global/read")
    void readInGlobalTransaction() throws Exception {
        journeys.run(notes::readInTransaction);
    }

    @RequestMapping("/callable-read")
    Callable<Integer> readInCallable() {
        return () -> notes.read().size();
    }

    @RequestMapping("/future-read")
    CompletableFuture<Integer> readInCompletedFuture() {
        return CompletableFuture.completedFuture(notes.readOnly().size());
    }

    @RequestMapping("/opted-out")
    void optedOut() {
        GlobalTransactionContext.outside(() -> notes.write("audit")).run();
    }

    @RequestMapping("/forward")
    void forwardAndIgnoreFailure(@RequestParam("to") String url, HttpMethod method) {
        ignoringFailure(() -> http.method(method).uri(url).retrieve().toBodilessEntity());
    }

    @PostMapping("/recurse")
    void recurse(HttpServletRequest request) throws IOException, InterruptedException {
        unpooled.send(
                HttpRequest.newBuilder(URI.create(request.getRequestURL().toString()))
                        .POST(HttpRequest.BodyPublishers.noBody())
                        .build(),
                HttpResponse.BodyHandlers.discarding());
    }

    @RequestMapping("/never-completed")
    void neverCompleted(HttpServletRequest request) {
        request.startAsync().setTimeout(1);
        ignoringFailure(() -> notes.write("a"));
    }

    @RequestMapping("/cached/{text}")
    String behindCachingFilter(@PathVariable("text") String text) {
        notes.write(text);
        return "done";
    }

    static void ignoringFailure(Runnable work) {
        try {
            work.run();
        } catch (RuntimeException ignored) {
            // The tests show that the transaction fails anyway.
        }
    }
}
