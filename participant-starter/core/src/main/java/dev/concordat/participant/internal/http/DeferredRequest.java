package dev.concordat.participant.internal.http;

import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.util.HashMap;
import java.util.Map;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpMethod;
import org.springframework.http.StreamingHttpOutputMessage;
import org.springframework.http.client.ClientHttpRequest;
import org.springframework.http.client.ClientHttpRequestFactory;
import org.springframework.http.client.ClientHttpResponse;
import org.springframework.util.FastByteArrayOutputStream;

/**
 * A request that chooses its HTTP client only on execution, when its headers show whether it belongs to a global
 * transaction. Not thread-safe.
 */
final class DeferredRequest implements ClientHttpRequest {

    private final URI uri;
    private final HttpMethod method;
    private final NonRedirectingRequestFactory factories;
    private final HttpHeaders headers = new HttpHeaders();
    private final Map<String, Object> attributes = new HashMap<>();
    private final FastByteArrayOutputStream body = new FastByteArrayOutputStream();

    DeferredRequest(URI uri, HttpMethod method, NonRedirectingRequestFactory factories) {
        this.uri = uri;
        this.method = method;
        this.factories = factories;
    }

    @Override
    public ClientHttpResponse execute() throws IOException {
        return factories.execute(this);
    }

    ClientHttpResponse send(ClientHttpRequestFactory factory) throws IOException {
        ClientHttpRequest request = factory.createRequest(uri, method);
        headers.forEach(request.getHeaders()::addAll);
        request.getAttributes().putAll(attributes);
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
    public Map<String, Object> getAttributes() {
        return attributes;
    }

    @Override
    public HttpHeaders getHeaders() {
        return headers;
    }

    @Override
    public OutputStream getBody() {
        return body;
    }
}
