package dev.concordat.verification.site;

import dev.concordat.verification.support.Nginx;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** nginx in front of some servers. Where it is not installed, clients call the servers directly. */
public final class Gateway implements AutoCloseable {

    private final List<URI> servers;
    private final @Nullable Nginx nginx;

    /**
     * Starts nginx, if it is installed.
     *
     * @param servers base URLs, all with the same path
     */
    public Gateway(List<URI> servers) {
        this.servers = List.copyOf(servers);
        this.nginx = Deployment.check(Nginx.isInstalled(), "Calls pass no proxy. Install nginx to test with one.")
                ? Nginx.start(Host.GATEWAY.hostName(), servers, Path.of("target/site-logs/nginx.log"))
                : null;
    }

    /** The base URLs that clients call: that of nginx, or else those of the servers. */
    public List<URI> urls() {
        return nginx == null
                ? servers
                : List.of(URI.create(nginx.url() + servers.getFirst().getPath()));
    }

    @Override
    public void close() {
        if (nginx != null) {
            nginx.close();
        }
    }
}
