package dev.concordat.verification.support;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * The installed nginx as a reverse proxy, with its default settings: round robin, HTTP/1.0 to the upstream servers, a read
 * timeout of 60 s and one memory page for response headers. It ends with this JVM at the latest.
 */
public final class Nginx implements AutoCloseable {

    private static final Duration START_TIMEOUT = Duration.ofSeconds(30);

    private final URI url;
    private final ProcessReaper reaper;

    private Nginx(URI url, ProcessReaper reaper) {
        this.url = url;
        this.reaper = reaper;
    }

    /** Whether nginx is on the PATH, or in {@code /usr/sbin}, which is not on the PATH of ordinary Debian users. */
    public static boolean isInstalled() {
        return executable().isPresent();
    }

    /**
     * Starts nginx on a free port and waits until it accepts connections.
     *
     * @param host name or address to listen on
     * @param upstreams servers that receive the requests; only their hosts and ports count
     * @param log file to which the error log is appended
     * @throws IllegalStateException if nginx is not installed or does not start
     */
    public static Nginx start(String host, List<URI> upstreams, Path log) {
        return start(host, upstreams, log, "");
    }

    /** Starts nginx with a path in {@code proxy_pass}. Unless that is empty, nginx decodes and normalizes the paths of requests. */
    public static Nginx start(String host, List<URI> upstreams, Path log, String path) {
        String location = "proxy_pass http://backend" + path + "; proxy_set_header Host $http_host;";
        return start(
                host,
                upstreams.stream().map(upstream -> new Upstream(upstream, "")).toList(),
                log,
                "",
                location);
    }

    /**
     * Starts nginx on the loopback address. It sends every request to {@code first}, and again to {@code second} after a 503 or a
     * broken connection. For gRPC, a mirror makes it buffer the request, which it could not repeat otherwise.
     */
    public static Nginx repeating(URI first, URI second, boolean grpc, Path log) {
        return repeating(first, second, grpc, "", log);
    }

    /** Like {@link #repeating(URI, URI, boolean, Path)}, and removes this header or trailer from the responses. */
    public static Nginx repeatingWithout(String header, URI first, URI second, boolean grpc, Path log) {
        return repeating(
                first, second, grpc, (grpc ? " grpc_hide_header " : " proxy_hide_header ") + header + ";", log);
    }

    private static Nginx repeating(URI first, URI second, boolean grpc, String directives, Path log) {
        String location = grpc
                ? "mirror /buffer; grpc_pass grpc://backend; grpc_next_upstream error invalid_header non_idempotent;"
                : "proxy_pass http://backend; proxy_next_upstream error http_503;";
        List<Upstream> upstreams = List.of(new Upstream(first, " max_fails=0"), new Upstream(second, " backup"));
        return start("127.0.0.1", upstreams, log, grpc ? " http2" : "", location + directives);
    }

    private record Upstream(URI url, String options) {}

    private static Nginx start(String host, List<Upstream> upstreams, Path log, String listenOptions, String location) {
        Path executable = executable().orElseThrow(() -> new IllegalStateException("nginx is not installed"));
        URI url = URI.create("http://" + host + ":" + Ports.free());
        try {
            StringBuilder servers = new StringBuilder();
            for (Upstream upstream : upstreams) {
                servers.append("server ")
                        .append(address(upstream.url()))
                        .append(upstream.options())
                        .append("; ");
            }
            Path directory = Files.createTempDirectory("concordat-nginx-");
            Nginx nginx = new Nginx(url, ProcessReaper.start(directory));
            Path file = Files.writeString(
                    directory.resolve("nginx.conf"), configuration(servers, address(url) + listenOptions, location));
            Files.createDirectories(log.toAbsolutePath().getParent());
            Process process = new ProcessBuilder(executable.toString(), "-p", directory + "/", "-c", file.toString())
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
                    .start();
            nginx.reaper.register(process);
            nginx.awaitListening(process, log);
            return nginx;
        } catch (IOException e) {
            throw new UncheckedIOException("Could not start nginx", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("Interrupted while nginx started", e);
        }
    }

    /** The URL that clients call. */
    public URI url() {
        return url;
    }

    @Override
    public void close() {
        reaper.close();
    }

    /** A single process, so that killing it leaves no worker behind. */
    private static String configuration(CharSequence servers, String listen, String location) {
        return """
                daemon off;
                master_process off;
                pid nginx.pid;
                error_log stderr;
                events {}
                http {
                  access_log off;
                  client_body_temp_path body;
                  proxy_temp_path proxy;
                  fastcgi_temp_path fastcgi;
                  uwsgi_temp_path uwsgi;
                  scgi_temp_path scgi;
                  upstream backend { %s }
                  server {
                    listen %s;
                    location / { %s }
                    location = /buffer { internal; return 204; }
                  }
                }
                """.formatted(servers, listen, location);
    }

    private static Optional<Path> executable() {
        String path = Objects.requireNonNullElse(System.getenv("PATH"), "");
        return Stream.concat(Stream.of(path.split(File.pathSeparator)), Stream.of("/usr/sbin"))
                .map(directory -> Path.of(directory, "nginx"))
                .filter(file -> Files.isRegularFile(file) && Files.isExecutable(file))
                .findFirst();
    }

    /** Resolved here, because nginx does not read the hosts file of this JVM. */
    private static String address(URI url) throws IOException {
        return InetAddress.getByName(url.getHost()).getHostAddress() + ":" + url.getPort();
    }

    private void awaitListening(Process process, Path log) throws InterruptedException {
        long end = System.nanoTime() + START_TIMEOUT.toNanos();
        while (!isListening()) {
            if (process.waitFor(20, TimeUnit.MILLISECONDS) || System.nanoTime() > end) {
                close();
                throw new IllegalStateException("nginx did not start; see " + log);
            }
        }
    }

    private boolean isListening() {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(url.getHost(), url.getPort()), 1_000);
            return true;
        } catch (IOException refused) {
            return false;
        }
    }
}
