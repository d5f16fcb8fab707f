package dev.concordat.protocol;

import java.util.List;

/**
 * Wire record: body of {@code PUT /v1/gates/{id}}, which holds back a cluster's commits while another cluster takes a cut.
 *
 * @param participants as in {@link CutRequest}
 */
public record GateRequest(List<String> participants) {

    /** Path of the gates. The caller chooses a new random id for every attempt. */
    public static final String PATH = "/v1/gates";

    public GateRequest {
        participants = List.copyOf(participants);
    }
}
