package dev.concordat.participant.internal.adapter.springweb;

import java.io.IOException;
import java.io.InputStream;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpStatusCode;
import org.springframework.http.client.ClientHttpResponse;

/** A response that forwards every method to another one. */
public interface ForwardingResponse extends ClientHttpResponse {

    ClientHttpResponse delegate();

    @Override
    default HttpStatusCode getStatusCode() throws IOException {
        return delegate().getStatusCode();
    }

    @Override
    default String getStatusText() throws IOException {
        return delegate().getStatusText();
    }

    @Override
    default HttpHeaders getHeaders() {
        return delegate().getHeaders();
    }

    @Override
    default InputStream getBody() throws IOException {
        return delegate().getBody();
    }

    @Override
    default void close() {
        delegate().close();
    }
}
