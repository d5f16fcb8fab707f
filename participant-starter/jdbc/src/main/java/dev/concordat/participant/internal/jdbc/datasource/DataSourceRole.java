package dev.concordat.participant.internal.jdbc.datasource;

/** How the starter treats a DataSource bean. */
enum DataSourceRole {
    /** Its local transactions become branches. */
    PARTICIPATING("participates"),
    /** It is not wrapped, because its connections are already enlisted by a DataSource behind it. */
    ENLISTED_BY_TARGET("participates through the DataSource that it wraps"),
    /** An in-memory database. It cannot participate, and a global transaction that uses it is rejected. */
    EMBEDDED("is embedded and does not participate"),
    /** Another database that cannot participate. A global transaction that uses it is rejected. */
    UNFIT("cannot participate"),

    /** It is excluded by name. */
    EXCLUDED("is excluded");

    private final String description;

    DataSourceRole(String description) {
        this.description = description;
    }

    /** Returns a description that follows the DataSource's name in a sentence. */
    String description() {
        return description;
    }
}
