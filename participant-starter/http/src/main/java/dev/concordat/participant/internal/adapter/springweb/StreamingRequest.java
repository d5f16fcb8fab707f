package dev.concordat.participant.internal.adapter.springweb;

import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.util.Map;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpMethod;
import org.springframework.http.StreamingHttpOutputMessage;
import org.springframework.http.client.ClientHttpRequest;
import org.springframework.http.client.ClientHttpRequestInterceptor;
import org.springframework.http.client.ClientHttpResponse;

/**
 * A request outside any transaction, which passes the starter's interceptor without its body. Spring's own chain would buffer that.
 * Without a scope, the interceptor only checks the thread and edits headers, and sends the request once. Not thread-safe.
 */
class StreamingRequest implements ClientHttpRequest {

    private final ClientHttpRequest delegate;
    private final ClientHttpRequestInterceptor interceptor;

    private StreamingRequest(ClientHttpRequest delegate, ClientHttpRequestInterceptor interceptor) {
        this.delegate = delegate;
        this.interceptor = interceptor;
    }

    /** The result accepts a streamed body only if the delegate does. */
    static ClientHttpRequest of(ClientHttpRequest delegate, ClientHttpRequestInterceptor interceptor) {
        return delegate instanceof StreamingHttpOutputMessage message
                ? new WithBody(delegate, interceptor, message)
                : new StreamingRequest(delegate, interceptor);
    }

    @Override
    public ClientHttpResponse execute() throws IOException {
        return interceptor.intercept(this, new byte[0], (request, noBody) -> delegate.execute());
    }

    @Override
    public OutputStream getBody() throws IOException {
        return delegate.getBody();
    }

    @Override
    public HttpMethod getMethod() {
        return delegate.getMethod();
    }

    @Override
    public URI getURI() {
        return delegate.getURI();
    }

    @Override
    public Map<String, Object> getAttributes() {
        return delegate.getAttributes();
    }

    @Override
    public HttpHeaders getHeaders() {
        return delegate.getHeaders();
    }

    private static final class WithBody extends StreamingRequest implements StreamingHttpOutputMessage {

        private final StreamingHttpOutputMessage message;

        WithBody(
                ClientHttpRequest delegate,
                ClientHttpRequestInterceptor interceptor,
                StreamingHttpOutputMessage message) {
            super(delegate, interceptor);
            this.message = message;
        }

        @Override
        public void setBody(Body body) {
            message.setBody(body);
        }
    }
}
