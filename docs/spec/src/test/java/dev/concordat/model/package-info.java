/** Tests that run the model checker on docs/spec and keep the model, the documentation and the code consistent. */
@NullMarked
package dev.concordat.model;

import org.jspecify.annotations.NullMarked;
