package dev.concordat.verification.benchmark.locks;

import dev.concordat.verification.benchmark.Coordinators;
import dev.concordat.verification.support.KeepAliveConnection;
import java.io.IOException;
import java.util.Collection;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Concordat's timed locks, over one HTTP connection per caller. */
final class ConcordatLocks implements LockServer {

    private static final Pattern TOKEN = Pattern.compile("\"token\":(\\d+)");
    private static final String JSON = "application/json";

    private final Coordinators cluster = new Coordinators(3);

    @Override
    public String name() {
        return "Concordat";
    }

    @Override
    public Client connect(int caller) {
        KeepAliveConnection connection = new KeepAliveConnection(cluster.leaderPort());
        String request = "{\"holder\":\"caller-" + caller + "\",\"ttl\":\"PT60S\",\"wait\":\"PT30S\"}";
        return new Client() {
            @Override
            public void lockAndUnlock(String name) throws IOException {
                connection.send("PUT", "/v1/locks/" + name, JSON, request);
                Matcher token = TOKEN.matcher(connection.body());
                if (!token.find()
                        || connection.send("DELETE", "/v1/locks/" + name + "?token=" + token.group(1), JSON, "")
                                != 204) {
                    throw new IOException(connection.body());
                }
            }

            @Override
            public void close() throws IOException {
                connection.close();
            }
        };
    }

    /** Returns the processes by name. */
    Map<String, ProcessHandle> nodes() {
        return cluster.processes();
    }

    @Override
    public Collection<ProcessHandle> processes() {
        return nodes().values();
    }

    @Override
    public void close() {
        cluster.close();
    }
}
