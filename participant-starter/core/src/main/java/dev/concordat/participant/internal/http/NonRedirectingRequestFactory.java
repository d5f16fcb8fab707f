package dev.concordat.participant.internal.http;

import dev.concordat.participant.internal.context.BranchScope;
import java.io.IOException;
import java.net.URI;
import java.util.Set;
import java.util.function.Supplier;
import org.springframework.http.HttpMethod;
import org.springframework.http.client.ClientHttpRequest;
import org.springframework.http.client.ClientHttpRequestFactory;
import org.springframework.util.function.SingletonSupplier;

/**
 * Sends the calls of a global transaction through a client that does not follow redirects, because a redirect would
 * lose the votes in the response. Other requests use the application's settings. Thread-safe.
 */
public final class NonRedirectingRequestFactory implements ClientHttpRequestFactory {

    /**
     * The factories that are known to honor the redirect setting. They are listed by name because their libraries are
     * optional.
     */
    private static final Set<String> SUPPORTED_FACTORIES = Set.of(
            "org.springframework.http.client.HttpComponentsClientHttpRequestFactory",
            "org.springframework.http.client.JdkClientHttpRequestFactory",
            "org.springframework.http.client.JettyClientHttpRequestFactory",
            "org.springframework.http.client.ReactorClientHttpRequestFactory");

    private final ClientHttpRequestFactory configured;
    private final Supplier<ClientHttpRequestFactory> nonRedirecting;
    private final Supplier<Boolean> redirectsDisabled =
            SingletonSupplier.of(() -> isSupported() && !ClientRedirects.areFollowed(nonRedirecting()));
    private final boolean followRedirects;

    /**
     * Creates a factory that delegates to one of two factories.
     *
     * @param configured the factory with the application's settings
     * @param nonRedirecting the same factory with redirects disabled; created on first use
     * @param followRedirects whether the application wants redirects to be followed
     */
    public NonRedirectingRequestFactory(
            ClientHttpRequestFactory configured,
            Supplier<ClientHttpRequestFactory> nonRedirecting,
            boolean followRedirects) {
        this.configured = configured;
        this.nonRedirecting = SingletonSupplier.of(nonRedirecting);
        this.followRedirects = followRedirects;
    }

    @Override
    public ClientHttpRequest createRequest(URI uri, HttpMethod method) throws IOException {
        return BranchScope.current().isEmpty()
                ? configured.createRequest(uri, method)
                : new DeferredRequest(uri, method, this);
    }

    ClientHttpRequestFactory configured() {
        return configured;
    }

    ClientHttpRequestFactory nonRedirecting() {
        return nonRedirecting.get();
    }

    boolean followRedirects() {
        return followRedirects;
    }

    public boolean canDisableRedirects() {
        return redirectsDisabled.get();
    }

    private boolean isSupported() {
        Class<?> type = nonRedirecting().getClass();
        // Boot's variant of SimpleClientHttpRequestFactory is a nested subclass.
        return SUPPORTED_FACTORIES.contains(type.getName())
                || (type.getSuperclass() != null
                        && type.getSuperclass()
                                .getName()
                                .equals("org.springframework.http.client.SimpleClientHttpRequestFactory"));
    }
}
