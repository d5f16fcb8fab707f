package dev.concordat.verification.pools.sessions;

/** One line of a program. Most actions ignore the variable, the value, or both. */
record Step(Action action, Variable variable, int value) {

    static Step of(Action action) {
        return new Step(action, Variable.NOTE, 0);
    }

    boolean assigns(Variable wanted) {
        return action.assigns() && variable == wanted;
    }

    @Override
    public String toString() {
        return switch (action) {
            case SET, SET_CONFIG, SET_LOCAL -> action + " " + variable + " " + value;
            case SHOW, RESET -> action + " " + variable;
            case SET_SCHEMA, SET_CATALOG, SET_ISOLATION, SWITCH_TENANT -> action + " " + value;
            default -> action.name();
        };
    }
}
