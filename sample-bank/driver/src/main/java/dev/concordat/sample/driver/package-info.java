/**
 * Drives the sample from outside: the command lines of its services, a load of transfers, and an audit of its databases.
 * It prints nothing, and needs only the JDK and Jackson.
 */
@NullMarked
package dev.concordat.sample.driver;

import org.jspecify.annotations.NullMarked;
