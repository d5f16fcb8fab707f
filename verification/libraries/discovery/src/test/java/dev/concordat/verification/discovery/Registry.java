package dev.concordat.verification.discovery;

import java.util.Map;

/** A running registry server that requires authentication, and a client certificate on TLS connections. */
interface Registry {

    String PASSWORD = "secret-for-tests";

    /** Starts the server without any data. */
    void start() throws Exception;

    /** Stops the server if it runs. */
    void stop() throws Exception;

    /** Returns the properties with which a coordinator registers. */
    Map<String, String> coordinatorSettings();

    /** Returns the properties that give a service a {@code DiscoveryClient}. */
    Map<String, String> serviceSettings();
}
