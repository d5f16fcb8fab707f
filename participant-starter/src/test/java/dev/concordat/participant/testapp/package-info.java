/** A small service with a real database, and a stub coordinator for it; used by the tests of all packages. */
@NullMarked
package dev.concordat.participant.testapp;

import org.jspecify.annotations.NullMarked;
