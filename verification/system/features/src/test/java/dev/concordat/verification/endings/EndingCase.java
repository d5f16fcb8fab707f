package dev.concordat.verification.endings;

import dev.concordat.verification.endings.app.Caller;
import dev.concordat.verification.endings.app.Ending;
import dev.concordat.verification.endings.app.Surrounding;
import dev.concordat.verification.site.PlainCaller;
import dev.concordat.verification.site.ServiceProcess;
import dev.concordat.verification.site.SharedServers;
import dev.concordat.verification.support.Http;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpResponse;
import java.util.Map;
import java.util.UUID;

/** A transaction with one call. Unless it {@code aborts}, the caller tries to commit even after an error. */
record EndingCase(Ending ending, Surrounding around, Caller caller, boolean aborts) {

    static final Http HTTP = new Http(ServiceProcess.LIMIT);

    /** What the caller has seen, and the row that the callee was to write. The outcome is "committed" or the cause of the abort. */
    record Result(String row, String outcome, int status, String body) {

        boolean committed() {
            return outcome.equals("committed");
        }

        boolean succeeded() {
            return status < 400;
        }

        String response() {
            return status + " " + body.replaceAll("\"timestamp\":\"[^\"]*\"", "");
        }
    }

    Result run(Service initiator, Service callee) throws IOException, InterruptedException {
        String row = UUID.randomUUID().toString();
        if (caller.isPlain()) {
            return runPlain(row, url(callee, row));
        }
        URI run = initiator.url().resolve("/run?caller=" + caller + "&abort=" + aborts);
        HttpResponse<String> response =
                HTTP.send("POST", run, "text/plain", url(callee, row).toString());
        if (response.statusCode() != 200) {
            throw new AssertionError(
                    this + " failed; see " + initiator.process().log());
        }
        String[] lines = response.body().split("\n", 3);
        return new Result(row, lines[0], Integer.parseInt(lines[1]), lines[2]);
    }

    /** Sends the same request without a transaction, which the starter leaves alone. */
    Result runOutside(Service callee) throws IOException, InterruptedException {
        HttpResponse<String> response = follow(HTTP, HTTP.send("POST", url(callee, "outside")));
        return new Result("outside", "committed", response.statusCode(), response.body());
    }

    private URI url(Service callee, String row) {
        URI base = around.name().startsWith("PROXY") ? callee.proxy().url() : callee.url();
        return base.resolve((around == Surrounding.FILTER_REWRITES_URL ? "/v1/" : "/") + ending + "?around=" + around
                + "&row=" + row);
    }

    private Result runPlain(String row, URI url) throws IOException, InterruptedException {
        PlainCaller plain = PlainCaller.begin(SharedServers.shared().coordinator());
        Http http = clientOf(plain);
        HttpResponse<String> first = http.send("POST", url);
        HttpResponse<String> last = follow(http, first);
        String decision = first.headers().firstValue("Concordat-Call").orElse("");
        boolean kept =
                caller == Caller.PLAIN || decision.startsWith("kept;transaction=\"" + plain.transaction() + "\"");
        boolean succeeded = last.statusCode() < 400;
        if (aborts || (succeeded && !kept)) {
            plain.decide("abort", "");
            return new Result(row, "requested", last.statusCode(), last.body());
        }
        PlainCaller.Response commit = plain.commit(succeeded ? 1 : 0);
        return new Result(
                row, commit.status() == 200 ? "committed" : commit.text("detail"), last.statusCode(), last.body());
    }

    static Http clientOf(PlainCaller plain) {
        return HTTP.withHeaders(Map.of("Concordat-Transaction", plain.context()));
    }

    static HttpResponse<String> follow(Http http, HttpResponse<String> response)
            throws IOException, InterruptedException {
        return response.statusCode() == 302
                ? http.get(response.uri()
                        .resolve(response.headers().firstValue("Location").orElseThrow()))
                : response;
    }

    /** Whether the call must succeed as it does without the starter. A write's redirect is refused if its votes could be lost. */
    boolean isOrdinarySuccess() {
        boolean reportsRedirects = !caller.isPlain() && caller != Caller.CLIENT_THAT_FOLLOWS_REDIRECTS;
        return !around.changesStatus()
                && (ending.kind() == Ending.Kind.SUCCESS
                        || (ending.kind() == Ending.Kind.REDIRECT && reportsRedirects));
    }

    boolean mustCommit() {
        boolean caught = ending.kind() == Ending.Kind.FAILURE && !around.changesStatus() && !caller.hidesErrors();
        boolean harmless = ending.kind() == Ending.Kind.NO_WORK && !(caller.isPlain() && around.changesStatus());
        return !aborts && (isOrdinarySuccess() || caught || harmless);
    }
}
