package dev.concordat.verification.services.app;

import java.net.URI;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/** What the test shares with its services: the requests, the handlers, the callee's address and the broker. */
public final class Surroundings {

    public final Broker broker = new Broker();

    private final Map<Integer, Request> requests = new ConcurrentHashMap<>();
    private final Map<Integer, Callable<String>> handlers = new ConcurrentHashMap<>();
    private final AtomicInteger ids = new AtomicInteger();
    private volatile int calleePort;

    /** Returns the id under which the services find the request. */
    public int register(Request request) {
        int id = ids.incrementAndGet();
        requests.put(id, request);
        return id;
    }

    /** Returns a path at which every service responds by running the handler. */
    public String serve(Callable<String> handler) {
        int id = ids.incrementAndGet();
        handlers.put(id, handler);
        return "/handlers/" + id;
    }

    Callable<String> handler(int id) {
        return handlers.get(id);
    }

    Request request(int id) {
        return requests.get(id);
    }

    public void setCalleePort(int port) {
        calleePort = port;
    }

    URI callee(String path) {
        return URI.create("http://127.0.0.1:" + calleePort + path);
    }
}
