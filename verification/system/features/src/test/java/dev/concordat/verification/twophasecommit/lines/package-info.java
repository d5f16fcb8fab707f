/** Runs the cases of the bookshop inside a process of any supported Spring Boot version. */
@NullMarked
package dev.concordat.verification.twophasecommit.lines;

import org.jspecify.annotations.NullMarked;
