package dev.concordat.protocol.internal;

import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;

/** Supplies an SSL context together with the options that a context cannot hold: the enabled protocols and ciphers. */
public interface TlsSource extends Supplier<SSLContext> {

    /** Restricts the parameters of a new connection. */
    void applyOptions(SSLParameters parameters);

    /** Returns the parameters of a new connection; a supplier that is no {@code TlsSource} leaves them unchanged. */
    static SSLParameters withOptions(@Nullable Supplier<SSLContext> tls, SSLParameters parameters) {
        if (tls instanceof TlsSource source) {
            source.applyOptions(parameters);
        }
        return parameters;
    }
}
