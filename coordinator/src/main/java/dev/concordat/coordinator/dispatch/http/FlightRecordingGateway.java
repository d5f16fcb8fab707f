package dev.concordat.coordinator.dispatch.http;

import dev.concordat.coordinator.dispatch.CallResult;
import dev.concordat.coordinator.dispatch.Gateway;
import dev.concordat.coordinator.dispatch.ParticipantCall;

/** A gateway decorator that emits a Java Flight Recorder event for each call. */
record FlightRecordingGateway(Gateway gateway) implements Gateway {

    @Override
    public CallResult post(ParticipantCall participantCall) {
        CallbackEvent event = new CallbackEvent();
        event.begin();
        CallResult result = gateway.post(participantCall);
        event.end();
        if (event.shouldCommit()) {
            event.verb = participantCall.verb().path();
            event.address = participantCall.address();
            event.branches = participantCall.branches().size();
            event.result = result.getClass().getSimpleName();
            event.commit();
        }
        return result;
    }
}
