package dev.concordat.participant.internal.adapter.springweb;

import dev.concordat.participant.internal.transaction.outgoing.Redirect;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.springframework.http.HttpHeaders;
import org.springframework.http.client.ClientHttpResponse;

/**
 * A response from a client whose redirects are disabled.
 *
 * @param followRedirects whether the application wants redirects to be followed
 */
public record DeferredResponse(ClientHttpResponse delegate, boolean followRedirects) implements ForwardingResponse {

    /** A header, because buffering and logging interceptors wrap the response in classes of their own. It is never sent. */
    private static final String FOLLOW = "Concordat-Follow-Redirect";

    /** Whether the response, or the one that it wraps, is a redirect that the client has left to the starter. */
    public static boolean isRedirectToFollow(ClientHttpResponse response) {
        return response.getHeaders().getFirst(FOLLOW) != null;
    }

    @Override
    public HttpHeaders getHeaders() {
        try {
            if (!followRedirects || !Redirect.isRedirect(getStatusCode().value())) {
                return delegate.getHeaders();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        HttpHeaders marked = new HttpHeaders();
        delegate.getHeaders().forEach(marked::addAll);
        marked.set(FOLLOW, "true");
        return marked;
    }
}
