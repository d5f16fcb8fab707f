/** The documentation pages that ship with this build, served as HTML. This package does not depend on transactions. */
@NullMarked
package dev.concordat.coordinator.handbook;

import org.jspecify.annotations.NullMarked;
