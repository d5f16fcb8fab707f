package dev.concordat.verification.faults;

import dev.concordat.verification.stack.host.Host;
import dev.concordat.verification.support.Database;
import java.util.List;

/** A primary with two synchronous replicas on {@link DatabaseHosts}, set up and operated as the manual describes. */
interface ReplicatedDatabase {

    String USER = "concordat";
    String PASSWORD = "concordat";

    /** Returns the JDBC URL of the services. */
    String url();

    /** Returns the options that the JVM of a service needs. */
    List<String> jvmOptions();

    Host primary();

    /** Returns the services' login at this server. */
    Database on(Host host);

    /** Returns the administrator's login at this server. */
    Database admin(Host host);

    /** Returns the names of the prepared transactions that this server lists. */
    List<String> prepared(Host host);

    /** Makes another server the primary. {@code decide} delivers the decisions of the branches that are prepared. */
    void switchOver(Runnable decide);

    /** Returns when another server has replaced the lost primary. */
    void failOver(Host lost);

    /** Makes a host without processes a replica with new data. */
    void rebuild(Host host);

    /** Waits until both replicas are synchronous and have only the primary's transactions. */
    void awaitReplicas();
}
