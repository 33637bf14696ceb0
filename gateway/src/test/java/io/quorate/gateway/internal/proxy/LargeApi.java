package io.quorate.gateway.internal.proxy;

import com.google.api.AnnotationsProto;
import com.google.api.HttpRule;
import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorSet;
import com.google.protobuf.DescriptorProtos.MethodOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Generates the service {@code large.Api}, with 100 methods that have a message type each. */
final class LargeApi {
  private LargeApi() {}

  /** Writes its descriptor set to {@code large.pb}. */
  static void writeTo(Path directory) throws IOException {
    var file =
        FileDescriptorProto.newBuilder()
            .setName("large.proto")
            .setPackage("large")
            .setSyntax("proto3")
            .addDependency(AnnotationsProto.getDescriptor().getName());
    var service = file.addServiceBuilder().setName("Api");
    for (int i = 0; i < 100; i++) {
      file.addMessageType(message("Resource" + i));
      HttpRule rule = HttpRule.newBuilder().setGet("/large/resources" + i + "/{field1}").build();
      service
          .addMethodBuilder()
          .setName("GetResource" + i)
          .setInputType(".large.Resource" + i)
          .setOutputType(".large.Resource" + i)
          .setOptions(MethodOptions.newBuilder().setExtension(AnnotationsProto.http, rule));
    }
    var set = FileDescriptorSet.newBuilder();
    AnnotationsProto.getDescriptor().getDependencies().forEach(each -> set.addFile(each.toProto()));
    set.addFile(AnnotationsProto.getDescriptor().toProto()).addFile(file);
    Files.write(directory.resolve("large.pb"), set.build().toByteArray());
  }

  private static DescriptorProto message(String name) {
    var message = DescriptorProto.newBuilder().setName(name);
    for (int number = 1; number <= 10; number++) {
      message
          .addFieldBuilder()
          .setName("field" + number)
          .setNumber(number)
          .setType(FieldDescriptorProto.Type.TYPE_STRING);
    }
    return message.build();
  }
}
