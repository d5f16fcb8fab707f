package dev.concordat.participant.internal.adapter.springweb;

import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.util.List;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpMethod;
import org.springframework.http.StreamingHttpOutputMessage;
import org.springframework.http.client.AbstractClientHttpRequest;
import org.springframework.http.client.ClientHttpRequest;
import org.springframework.http.client.ClientHttpRequestFactory;
import org.springframework.http.client.ClientHttpRequestInterceptor;
import org.springframework.http.client.ClientHttpResponse;
import org.springframework.http.client.InterceptingClientHttpRequestFactory;
import org.springframework.util.FastByteArrayOutputStream;

/**
 * A request that chooses its HTTP client only on execution, when its headers show whether it belongs to a global
 * transaction. Not thread-safe.
 */
final class DeferredRequest extends AbstractClientHttpRequest {

    private final URI uri;
    private final HttpMethod method;
    private final NonRedirectingRequestFactory factories;
    private final FastByteArrayOutputStream body = new FastByteArrayOutputStream();

    DeferredRequest(URI uri, HttpMethod method, NonRedirectingRequestFactory factories) {
        this.uri = uri;
        this.method = method;
        this.factories = factories;
    }

    @Override
    protected ClientHttpResponse executeInternal(HttpHeaders headers) throws IOException {
        ClientHttpRequestInterceptor missed = FallbackInterceptor.detach(this).orElse(null);
        if (missed == null) {
            return factories.execute(this);
        }
        factories.restoredClient().mark(this);
        return send(new InterceptingClientHttpRequestFactory(factories, List.of(missed)));
    }

    ClientHttpResponse send(ClientHttpRequestFactory factory) throws IOException {
        ClientHttpRequest request = factory.createRequest(uri, method);
        getHeaders().forEach(request.getHeaders()::addAll);
        request.getAttributes().putAll(getAttributes());
        byte[] bytes = body.toByteArray();
        if (bytes.length > 0 && request instanceof StreamingHttpOutputMessage streaming) {
            streaming.setBody(new StreamingHttpOutputMessage.Body() {
                @Override
                public void writeTo(OutputStream out) throws IOException {
                    out.write(bytes);
                }

                @Override
                public boolean repeatable() {
                    return true;
                }
            });
        } else if (bytes.length > 0) {
            request.getBody().write(bytes);
        }
        return request.execute();
    }

    @Override
    public HttpMethod getMethod() {
        return method;
    }

    @Override
    public URI getURI() {
        return uri;
    }

    @Override
    protected OutputStream getBodyInternal(HttpHeaders headers) {
        return body;
    }
}
