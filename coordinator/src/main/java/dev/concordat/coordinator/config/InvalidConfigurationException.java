package dev.concordat.coordinator.config;

/**
 * Thrown when the configuration prevents the node from starting. The message is one paragraph that names the property
 * and the fix.
 */
public final class InvalidConfigurationException extends RuntimeException {

    /**
     * Creates the exception.
     *
     * @param property the property name as a user writes it
     * @param problem a clause that states what is wrong
     * @param remedy a clause that states the fix
     */
    public InvalidConfigurationException(String property, String problem, String remedy) {
        super(property + ": " + problem + ". " + remedy + ".");
    }
}
