package dev.concordat.verification.faults;

/** The services of the shop. Each has its own database server. */
enum Role {
    /** The initiator, on PostgreSQL. */
    ORDER,
    /** On MariaDB. */
    PAYMENT,
    /** Two instances behind nginx, with JPA on PostgreSQL. */
    STOCK,
    /** On MySQL. It exists only if {@code MYSQL_SERVER_HOME} names an installation. */
    SHIPPING
}
