package dev.concordat.verification.services.app;

import java.net.URI;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/** What the test shares with its services: the requests, the callee's address and the broker. */
public final class Surroundings {

    public final Broker broker = new Broker();

    private final Map<Integer, Request> requests = new ConcurrentHashMap<>();
    private final AtomicInteger ids = new AtomicInteger();
    private volatile int calleePort;

    /** Returns the id under which the services find the request. */
    public int register(Request request) {
        int id = ids.incrementAndGet();
        requests.put(id, request);
        return id;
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
