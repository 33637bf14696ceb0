package io.quorate.gateway.internal.json;

import com.google.protobuf.Descriptors.FieldDescriptor;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A node in the tree of fields that path variables and query parameters set. The root stands for
 * the request message.
 *
 * @param number the field number
 * @param isFromPath whether a path variable sets the field or one within it
 * @param texts the values of the field itself
 * @param children the fields within it
 */
record Parameter(int number, boolean isFromPath, List<String> texts, List<Parameter> children) {
  Parameter(int number, boolean isFromPath) {
    this(number, isFromPath, new ArrayList<>(), new ArrayList<>());
  }

  @Nullable Parameter child(int fieldNumber) {
    for (Parameter child : children) {
      if (child.number == fieldNumber) {
        return child;
      }
    }
    return null;
  }

  /** Returns the values of a field, after adding the nodes that lead to it. */
  List<String> textsOf(FieldPath path, boolean isVariable) {
    Parameter node = this;
    for (FieldDescriptor field : path.fields()) {
      Parameter child = node.child(field.getNumber());
      if (child == null) {
        child = new Parameter(field.getNumber(), isVariable);
        node.children.add(child);
      }
      node = child;
    }
    return node.texts;
  }
}
