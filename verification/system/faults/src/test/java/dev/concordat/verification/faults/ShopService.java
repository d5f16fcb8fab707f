package dev.concordat.verification.faults;

import dev.concordat.verification.support.JavaProcess;
import java.util.List;

/** The instances of a service, which reach their database server through the proxy. */
record ShopService(Role role, List<JavaProcess> instances, PausingProxy proxy, DatabaseServer server) {

    /** Returns the instance that gets the first call of a paused purchase, and so holds its branch. */
    JavaProcess holder() {
        return instances.getFirst();
    }
}
