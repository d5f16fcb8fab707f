package dev.concordat.participant.internal.http;

import org.springframework.http.client.ClientHttpResponse;

/**
 * An unmodified response from a client whose redirects are disabled.
 *
 * @param followRedirects whether the application wants redirects to be followed
 */
public record DeferredResponse(ClientHttpResponse delegate, boolean followRedirects) implements ForwardingResponse {}
