package dev.concordat.coordinator.dispatch.http;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.concordat.coordinator.dispatch.CallResult;
import dev.concordat.coordinator.dispatch.Gateway;
import dev.concordat.coordinator.dispatch.ParticipantCall;
import dev.concordat.coordinator.security.AllowedUrls;
import dev.concordat.protocol.BranchCall;
import dev.concordat.protocol.BranchResult;
import dev.concordat.protocol.CallbackRequest;
import dev.concordat.protocol.TlsFailure;
import dev.concordat.protocol.TraceParent;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.apache.hc.client5.http.ConnectTimeoutException;
import org.apache.hc.client5.http.classic.methods.HttpPost;
import org.apache.hc.client5.http.config.RequestConfig;
import org.apache.hc.core5.http.ClassicHttpResponse;
import org.apache.hc.core5.http.ConnectionRequestTimeoutException;
import org.apache.hc.core5.http.ContentType;
import org.apache.hc.core5.http.HttpEntity;
import org.apache.hc.core5.http.HttpHeaders;
import org.apache.hc.core5.http.io.entity.ByteArrayEntity;
import org.apache.hc.core5.util.Timeout;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A gateway that calls participants over HTTP/1.1 with JSON (contract.md 3). */
final class HttpGateway implements Gateway {

    private static final int OK = 200;
    private static final Pattern UNPRINTABLE = Pattern.compile("[\\p{Cntrl}\\p{Cs}]");

    /** A separate mapper, because participants' responses are not parsed as strictly as REST requests. */
    private static final JsonMapper JSON = JsonMapper.builder()
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            // Omit null fields: participants in other languages may not know the instance field.
            .changeDefaultPropertyInclusion(defaults -> JsonInclude.Value.ALL_NON_NULL)
            .build();

    private final ConnectionPool pool;
    private final GatewaySettings settings;
    private final AllowedUrls allowed;

    HttpGateway(ConnectionPool pool, GatewaySettings settings, AllowedUrls allowed) {
        this.pool = pool;
        this.settings = settings;
        this.allowed = allowed;
    }

    @Override
    public CallResult post(ParticipantCall participantCall) {
        String baseUrl = participantCall.address();
        Duration timeout = participantCall.timeout();
        String refusal = allowed.refusalOf(baseUrl);
        if (refusal != null) {
            return new CallResult.NotReached("its address may not be called: " + refusal);
        }
        HttpPost request = request(participantCall);
        try {
            return pool.execute(request, timeout, this::read);
        } catch (ConnectionRequestTimeoutException busy) {
            return new CallResult.NotCalled("this node has no connection to spare");
        } catch (OversizeException oversize) {
            return new CallResult.Unusable(String.valueOf(oversize.getMessage()));
        } catch (UnknownHostException unresolved) {
            return new CallResult.NotReached("no address: " + unresolved.getMessage());
        } catch (ConnectTimeoutException e) {
            return new CallResult.NotReached("no connection within " + settings.connectTimeout());
        } catch (ConnectException | NoRouteToHostException refused) {
            return new CallResult.NotReached("no connection: " + refused.getMessage());
        } catch (SSLHandshakeException | SSLPeerUnverifiedException e) {
            return new CallResult.NotReached(
                    "no connection by TLS: " + TlsFailure.reason(e, "concordat.participants.ssl-bundle"));
        } catch (SocketTimeoutException e) {
            return new CallResult.NoResponse("no answer within " + timeout);
        } catch (IOException e) {
            return new CallResult.NoResponse(
                    request.isCancelled()
                            ? "no complete answer within " + timeout
                            : "the connection broke: " + e.getMessage() + tlsHint(baseUrl, e));
        }
    }

    /**
     * Returns a hint for the error, because a peer that rejects a certificate may close the connection before its
     * reason arrives.
     */
    private static String tlsHint(String baseUrl, IOException e) {
        return e instanceof SocketException && baseUrl.startsWith("https:")
                ? "; if that is so each time, the participant refuses the certificate of this node"
                : "";
    }

    private HttpPost request(ParticipantCall participantCall) {
        String prefix =
                participantCall.address().endsWith("/") ? participantCall.address() : participantCall.address() + "/";
        HttpPost request = new HttpPost(prefix + participantCall.verb().path());
        TraceContexts traceContexts = new TraceContexts(participantCall.traces());
        List<BranchCall> calls = participantCall.branches().stream()
                .map(key -> new BranchCall(
                        key.transaction().value(), key.branch().value(), traceContexts.forBranch(key.transaction())))
                .toList();
        byte[] body =
                JSON.writeValueAsBytes(new CallbackRequest(settings.coordinator(), calls, participantCall.instance()));
        if (traceContexts.header() != null) {
            request.setHeader(TraceParent.NAME, traceContexts.header());
        }
        request.setEntity(new ByteArrayEntity(body, ContentType.APPLICATION_JSON));
        request.setHeader(HttpHeaders.ACCEPT, ContentType.APPLICATION_JSON.getMimeType());
        Timeout timeout = Timeout.of(Math.max(1, participantCall.timeout().toMillis()), TimeUnit.MILLISECONDS);
        request.setConfig(RequestConfig.custom()
                .setConnectionRequestTimeout(Timeout.of(settings.connectTimeout()))
                .setResponseTimeout(timeout)
                .setRedirectsEnabled(false)
                .build());
        return request;
    }

    private CallResult read(ClassicHttpResponse response) throws IOException {
        if (response.getCode() != OK) {
            String reason = "status " + response.getCode() + problemText(response.getEntity());
            return isGatewayError(response.getCode())
                    ? new CallResult.NoResponse(reason)
                    : new CallResult.Unusable(reason);
        }
        HttpEntity entity = response.getEntity();
        byte[] body = entity == null ? new byte[0] : readLimited(entity);
        try {
            JsonNode results = JSON.readTree(body).path("results");
            return results.isArray()
                    ? parseResults(results)
                    : new CallResult.Unusable("the answer is not the JSON that was expected");
        } catch (JacksonException malformed) {
            return new CallResult.Unusable("the answer is not the JSON that was expected");
        }
    }

    /** Reads the results field by field, because binding them to records takes three times as long. */
    private static CallResult parseResults(JsonNode results) {
        List<BranchResult> parsed = new ArrayList<>(results.size());
        for (JsonNode result : results) {
            String transaction = text(result, "transaction");
            String branch = text(result, "branch");
            String outcome = text(result, "result");
            if (transaction == null || branch == null || outcome == null) {
                return new CallResult.Unusable("the answer has a result without transaction, branch or result");
            }
            parsed.add(new BranchResult(transaction, branch, outcome, text(result, "detail")));
        }
        return new CallResult.Responded(parsed);
    }

    private static @Nullable String text(JsonNode from, String field) {
        JsonNode value = from.path(field);
        return value.isValueNode() && !value.isNull() ? value.asString() : null;
    }

    private record ProblemBody(
            @Nullable String title, @Nullable String detail) {}

    /** Returns a problem response's title and detail, to explain a failed delivery; empty if it has none. */
    private String problemText(@Nullable HttpEntity entity) throws IOException {
        if (entity == null || !String.valueOf(entity.getContentType()).startsWith("application/problem+json")) {
            return "";
        }
        try {
            ProblemBody problem = JSON.readValue(readLimited(entity), ProblemBody.class);
            return Stream.of(problem.title(), problem.detail())
                    .filter(text -> text != null && !text.isBlank())
                    .map(text -> ": " + UNPRINTABLE.matcher(text).replaceAll("?"))
                    .collect(Collectors.joining());
        } catch (JacksonException | OversizeException | NullPointerException notAProblem) {
            return "";
        }
    }

    /** Whether the status comes from a proxy or a participant without capacity. Both count as unreachable. */
    private static boolean isGatewayError(int status) {
        return status >= 502 && status <= 504;
    }

    private byte[] readLimited(HttpEntity entity) throws IOException {
        InputStream in = entity.getContent();
        byte[] body = in.readNBytes(settings.maxResponseBytes() + 1);
        if (body.length <= settings.maxResponseBytes()) {
            return body;
        }
        throw new OversizeException(settings.maxResponseBytes());
    }
}
