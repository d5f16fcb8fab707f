package dev.concordat.coordinator.dispatch.http;

import dev.concordat.coordinator.dispatch.CallResult;
import dev.concordat.coordinator.dispatch.Callback;
import dev.concordat.coordinator.dispatch.Gateway;

/** A gateway decorator that emits a Java Flight Recorder event for each call. */
record FlightRecordingGateway(Gateway gateway) implements Gateway {

    @Override
    public CallResult post(Callback callback) {
        CallbackEvent event = new CallbackEvent();
        event.begin();
        CallResult result = gateway.post(callback);
        event.end();
        if (event.shouldCommit()) {
            event.verb = callback.verb().path();
            event.address = callback.baseUrl();
            event.branches = callback.branches().size();
            event.result = result.getClass().getSimpleName();
            event.commit();
        }
        return result;
    }
}
