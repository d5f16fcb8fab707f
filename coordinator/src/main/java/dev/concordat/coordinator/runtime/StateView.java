package dev.concordat.coordinator.runtime;

import dev.concordat.coordinator.transaction.CoordinatorState;

/** Provides the state that this node has applied so far. */
public interface StateView {

    /** Returns this node's state, which may lag behind the leader's. */
    CoordinatorState applied();
}
