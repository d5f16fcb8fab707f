package dev.concordat.participant.propagation;

import dev.concordat.participant.internal.http.CallTarget;
import dev.concordat.protocol.TransactionHeader;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Arrays;
import java.util.Optional;
import org.apache.hc.client5.http.classic.ExecChain;
import org.apache.hc.client5.http.classic.ExecChainHandler;
import org.apache.hc.client5.http.impl.ChainElement;
import org.apache.hc.client5.http.impl.classic.HttpClientBuilder;
import org.apache.hc.core5.http.ClassicHttpRequest;
import org.apache.hc.core5.http.ClassicHttpResponse;
import org.apache.hc.core5.http.Header;
import org.apache.hc.core5.http.HttpException;
import org.apache.hc.core5.http.NameValuePair;
import org.jspecify.annotations.Nullable;

/**
 * Propagates the global transaction through an Apache HttpClient that is used directly:
 * {@code propagation.addTo(HttpClients.custom()).build()}. It runs below the client's redirects, retries and
 * authentication, so each of their exchanges is a separate call. Thread-safe.
 */
public final class HttpComponentsPropagation implements ExecChainHandler {

    private final OutgoingCalls calls;

    /** Creates a handler that opens its calls with {@code calls}. */
    public HttpComponentsPropagation(OutgoingCalls calls) {
        this.calls = calls;
    }

    /** Adds this handler to a client builder. */
    public HttpClientBuilder addTo(HttpClientBuilder builder) {
        return builder.addExecInterceptorAfter(ChainElement.PROTOCOL.name(), "concordat", this);
    }

    @Override
    public ClassicHttpResponse execute(ClassicHttpRequest request, ExecChain.Scope scope, ExecChain chain)
            throws IOException, HttpException {
        Optional<OutgoingCall> opened = calls.open(address(request), existingHeader(request));
        if (opened.isEmpty()) {
            return chain.proceed(request, scope);
        }
        OutgoingCall call = opened.get();
        OutgoingCall.REQUEST_HEADERS.forEach(request::removeHeaders);
        request.setHeader(call.headerName(), call.headerReportingRedirects());
        ClassicHttpResponse response;
        try {
            response = chain.proceed(request, scope);
        } catch (IOException | HttpException | RuntimeException | Error e) {
            call.onNoResponse(e.getClass().getSimpleName());
            throw e;
        }
        try {
            call.onResponse(response.getCode(), name -> Arrays.stream(response.getHeaders(name))
                    .map(NameValuePair::getValue)
                    .toList());
            return response;
        } catch (RuntimeException e) {
            response.close();
            throw e;
        }
    }

    private static URI address(ClassicHttpRequest request) {
        try {
            return request.getUri();
        } catch (URISyntaxException e) {
            return CallTarget.parse(e.getInput());
        }
    }

    private static @Nullable String existingHeader(ClassicHttpRequest request) {
        Header header = request.getFirstHeader(TransactionHeader.NAME);
        return header == null ? null : header.getValue();
    }
}
