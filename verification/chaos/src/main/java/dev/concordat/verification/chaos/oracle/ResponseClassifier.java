package dev.concordat.verification.chaos.oracle;

import tools.jackson.databind.JsonNode;

/** Interprets a coordinator's response according to the API contract. Pure. */
final class ResponseClassifier {

    private ResponseClassifier() {}

    /**
     * Classifies a response.
     *
     * @param status the status code, or 0 if there was no response
     */
    static ObservedResult classify(Operation operation, int status, String slug, JsonNode body) {
        return switch (status) {
            case 200 -> decided(operation, body);
            case 201 ->
                operation == Operation.ENLIST || operation == Operation.BEGIN
                        ? ObservedResult.ACTIVE
                        : ObservedResult.UNEXPECTED;
            case 409 -> conflict(operation, slug);
            case 404 -> slug.equals("transaction-unknown") ? ObservedResult.ABSENT : ObservedResult.UNEXPECTED;
            case 410 -> ObservedResult.FORGOTTEN;
            // Without a coordinator's own problem type, the status guarantees nothing.
            case 429 -> slug.equals("rate-limited") ? ObservedResult.REFUSED : ObservedResult.UNKNOWN;
            case 503 ->
                slug.equals("unavailable") || slug.equals("overloaded") || slug.equals("low-disk-space")
                        ? ObservedResult.REFUSED
                        : ObservedResult.UNKNOWN;
            case 400 -> slug.equals("id-from-the-future") ? ObservedResult.REFUSED : ObservedResult.UNEXPECTED;
            case 0 -> ObservedResult.UNKNOWN;
            case 504 -> slug.equals("outcome-unknown") ? ObservedResult.UNKNOWN : ObservedResult.UNEXPECTED;
            default -> ObservedResult.UNEXPECTED;
        };
    }

    private static ObservedResult decided(Operation operation, JsonNode body) {
        String decision = body.path("decision").asString("");
        ObservedResult result = switch (decision) {
            case "commit" -> ObservedResult.COMMITTED;
            case "abort" -> ObservedResult.ABORTED;
            default -> ObservedResult.ACTIVE;
        };
        boolean possible = switch (operation) {
            case COMMIT -> result == ObservedResult.COMMITTED;
            case ABORT -> result == ObservedResult.ABORTED;
            case ENLIST -> result == ObservedResult.ACTIVE;
            case BEGIN, GET -> true;
        };
        return possible ? result : ObservedResult.UNEXPECTED;
    }

    private static ObservedResult conflict(Operation operation, String slug) {
        if (operation == Operation.COMMIT && slug.equals("transaction-aborted")) {
            return ObservedResult.ABORTED;
        }
        if (operation == Operation.ENLIST && slug.equals("transaction-decided")) {
            return ObservedResult.DECIDED;
        }
        return operation == Operation.ABORT && slug.equals("transaction-committed")
                ? ObservedResult.COMMITTED
                : ObservedResult.UNEXPECTED;
    }
}
