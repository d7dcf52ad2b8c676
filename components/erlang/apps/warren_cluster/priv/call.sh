# Calls a function of warren_cluster in the broker of this container, whichever release has started it.
#
# Standard input is one line of JSON: `sources` by file name, `module`, `function` and `arguments`. It may
# have a secret, which an argument would show in process lists and audit logs. With `application`, the sources
# and the module are of that application. The function gets the rest of standard input. The result is a line
# of JSON in base64, after "answer: ".
#
# There are few node names, since a broker keeps each as an atom. Earlier releases set no ERL_MAX_PORTS.
[ "$RABBITMQ_USE_LONGNAME" = true ] && naming=-name || naming=-sname
exec erl +Q 1024 -noshell -boot no_dot_erlang -hidden -dist_listen false -start_epmd false \
  $naming "warren-$(($$ % 1000))@${RABBITMQ_NODENAME#*@}" $RABBITMQ_CTL_ERL_ARGS -eval '
try
  Call = fun(M, F, A) -> erpc:call(list_to_atom(os:getenv("RABBITMQ_NODENAME")), M, F, A) end,
  #{<<"sources">> := Sources, <<"module">> := Module, <<"function">> := Function, <<"arguments">> := Given} =
    Request = Call(rabbit_json, decode, [unicode:characters_to_binary(io:get_line(""))]),
  Application = maps:get(<<"application">>, Request, <<"warren_cluster">>),
  Digest = erlang:md5(term_to_binary(Sources)),
  Load = fun(Name, Source) ->
    File = filename:join([os:getenv("HOME"), ".warren-" ++ os:getpid(), binary_to_list(Name)]),
    ok = filelib:ensure_dir(File),
    ok = file:write_file(File, Source),
    {ok, Compiled, Beam} = Call(compile, file, [File, [binary]]),
    ok = file:del_dir_r(filename:dirname(File)),
    {module, _} = Call(code, load_binary, [Compiled, File, Beam])
  end,
  Call(persistent_term, get, [binary_to_atom(Application), none]) =:= Digest
    orelse maps:foreach(Load, Sources),
  Call(persistent_term, put, [binary_to_atom(Application), Digest]),
  Value = Call(binary_to_atom(<<Application/binary, "_", Module/binary>>), binary_to_atom(Function), Given),
  io:format("answer: ~s~n", [base64:encode(iolist_to_binary(Call(rabbit_json, encode, [Value])))]),
  halt(0)
catch _:Failure ->
  Reason = case Failure of {exception, Raised, _Stack} -> Raised; _ -> Failure end,
  io:format(standard_error, "RabbitMQ does not answer (~0tP)~n", [Reason, 8]),
  halt(1)
end.'
